// Parses the settings that the chart passes to a Job.
import * as z from 'zod';
import { messageOf } from '../../../consensus/vocabulary/message-of.ts';
import { usageError } from '../../shared/exit.ts';

/** What the first hook checks besides its flags. An earlier chart passes none of it, and a later one may pass more. */
export const releaseSpec = z
  .object({
    /** KIND.GROUP of the cert-manager issuer. */
    issuerKind: z.string(),
    hasExternalCa: z.boolean(),
    formerNames: z.array(z.string()),
    storage: z.object({ size: z.string(), className: z.string().optional(), annotations: z.record(z.string(), z.string()).optional() }),
    /** The replicas of each Deployment. */
    deployments: z.record(z.string(), z.int()),
    /** By component. `databaseVariable` names the hook's variable with the URL, and `variables` are the feed's own. */
    feeds: z.record(
      z.string(),
      z.object({ startsNow: z.boolean(), databaseVariable: z.string(), variables: z.record(z.string(), z.string()) }),
    ),
    /** The webhooks and publishers to check, by component. The hook mounts the certificate of each in `directory`. */
    filters: z.record(z.string(), z.object({ args: z.array(z.string()), directory: z.string() })),
  })
  .partial();
export type ReleaseSpec = z.infer<typeof releaseSpec>;

export function parseSpec<T>(text: string, schema: z.ZodType<T>): T {
  try {
    return schema.parse(JSON.parse(text));
  } catch (error) {
    const reason = error instanceof z.ZodError ? z.prettifyError(error) : messageOf(error);
    throw usageError(`--spec is invalid: ${reason}`, 'check the values, and use the chart and the image of the same version');
  }
}
