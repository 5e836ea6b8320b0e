// Parses the settings that the chart passes to a Job.
import * as z from 'zod';
import { messageOf } from '../../../consensus/vocabulary/message-of.ts';
import { usageError } from '../../shared/exit.ts';

export function parseSpec<T>(text: string, schema: z.ZodType<T>): T {
  try {
    return schema.parse(JSON.parse(text));
  } catch (error) {
    const reason = error instanceof z.ZodError ? z.prettifyError(error) : messageOf(error);
    throw usageError(`--spec is invalid: ${reason}`, 'check the values, and use the chart and the image of the same version');
  }
}
