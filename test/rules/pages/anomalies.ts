// Generates the list of the anomalies that a chaos run can report, each with its check and its meaning.
import { ANOMALIES } from '../../../cmd/chaos/check/findings.ts';
import { definition, item, sentence } from './markdown.ts';

export function anomalyReference(): string {
  return Object.entries(ANOMALIES)
    .map(([name, [check, meaning]]) => item(definition(name, [`\`${check}\``], sentence(meaning))))
    .join('\n');
}
