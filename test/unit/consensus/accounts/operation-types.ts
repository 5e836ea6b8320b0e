// Checked by the compiler alone: an operation or a field that omits its rights, traits or format does not compile.
import type { OPERATIONS } from '#protocol';
import type { OperationRules } from '../../../../consensus/accounts/operation-rules.ts';
import type { RulesTable } from '../../../../consensus/accounts/operations.ts';
import type { OperationOf } from '../../../../consensus/accounts/rule-context.ts';

type Description = (typeof OPERATIONS)['reverse'];
type Field = Description['fields'][string];
type Rules = OperationRules<'reverse'>;

type Assigned<Value, Target> = [Value] extends [Target] ? true : false;
type All<Expected, Results extends Expected[]> = Results;

export type Complete = All<
  true,
  [
    Assigned<Omit<Description, 'httpDoc'>, Description>,
    Assigned<{ number: 6; type: 'flag'; doc: ''; format: 5 }, Field>,
    Assigned<Omit<Rules, never>, Rules>,
    Assigned<Omit<RulesTable, never>, RulesTable>,
  ]
>;

export type Incomplete = All<
  false,
  [
    // An operation states its cluster format.
    Assigned<Omit<Description, 'format'>, Description>,
    // An operation states whether it posts.
    Assigned<Omit<Description, 'posts'>, Description>,
    // A field states its cluster format.
    Assigned<{ number: 6; type: 'flag'; doc: '' }, Field>,
    // That format is a row of the table of formats.
    Assigned<{ number: 6; type: 'flag'; doc: ''; format: 99 }, Field>,
    // Every operation has rules.
    Assigned<Omit<RulesTable, 'reverse'>, RulesTable>,
    // The rules state the rights of the fields.
    Assigned<Omit<Rules, 'rights'>, Rules>,
    // The rules state the movements that the request does not name.
    Assigned<Omit<Rules, 'indirect'>, Rules>,
    // A new field needs a right, even if it is optional.
    Assigned<Rules['rights'], OperationRules<'reverse', OperationOf<'reverse'> & { readonly to?: string }>['rights']>,
  ]
>;
