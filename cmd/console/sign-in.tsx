// The pages for a user who is not signed in: a form for a token, or the reason and the next step.
import { useEffect, useRef, useState } from 'preact/hooks';
import { getJson, problemOf } from './api/http.ts';
import { gatewaySettings, storeToken } from './api/session.ts';
import { isFromProxy, type Refusal, signInAgain } from './api/use-session.ts';
import { useTitle } from './ui/page.tsx';
import { Text } from './ui/text.tsx';

const MESSAGES = {
  anonymous: ['You are not signed in', "Open the console through your company's sign-on proxy, or with a client certificate."],
  ended: ['Your session has ended', 'Sign in again to return to this view.'],
  rejected: ['Your sign-in was not accepted', 'If signing in again does not help, send the reason below to the operator of this gateway.'],
  denied: ['You have no access to this ledger', 'Ask the operator of this gateway for access, or use another account.'],
} as const;

interface Props {
  readonly refusal: Refusal;
  readonly onSignedIn: () => void;
  readonly onSignOut: () => void;
}

export function SignIn(props: Props) {
  return props.refusal.state === 'anonymous' && gatewaySettings().acceptsTokens ? <TokenForm {...props} /> : <Refused {...props} />;
}

function Refused({ refusal, onSignOut }: Props) {
  const { state, problem } = refusal;
  const [title, advice] = MESSAGES[state];
  useTitle(title);
  const main = useRef<HTMLElement>(null);
  useEffect(() => main.current?.focus(), []);
  const canSignOut = gatewaySettings().signOutUrl !== undefined;
  return (
    <main class="sign-in" ref={main} tabIndex={-1}>
      <div class="card">
        <h1>{title}</h1>
        <p class="muted" role="alert">
          {advice}
        </p>
        {(state === 'ended' || state === 'rejected') && (
          <button type="button" class="primary" onClick={() => signInAgain(refusal)}>
            Sign in again
          </button>
        )}
        {state === 'denied' && canSignOut && (
          <button type="button" onClick={onSignOut}>
            Sign out
          </button>
        )}
        {state !== 'ended' && (
          <p class="footnote">
            Reason: <Text value={state === 'rejected' && problem.hint ? `${problem.detail} (${problem.hint})` : problem.detail} />.
          </p>
        )}
        {state === 'ended' && !isFromProxy(problem) && !canSignOut && (
          <p class="footnote">
            If this page returns, delete this site's cookies, and ask the operator to set <code>--sign-out-url</code>.
          </p>
        )}
      </div>
    </main>
  );
}

function TokenForm({ onSignedIn }: Props) {
  useTitle('Sign in');
  const input = useRef<HTMLInputElement>(null);
  const [failure, setFailure] = useState<string>();
  useEffect(() => input.current?.focus(), []);
  const submit = async (event: Event): Promise<void> => {
    event.preventDefault();
    const token = input.current?.value.trim() ?? '';
    if (!/^[!-~]+$/.test(token)) return setFailure('A token has no spaces or special characters. Copy it again.');
    storeToken(token);
    try {
      await getJson('v1/caller');
      onSignedIn();
    } catch (error) {
      storeToken(null);
      const { status, detail } = problemOf(error);
      setFailure(status === 401 ? 'The gateway does not accept this token. It may be incomplete, expired or revoked.' : detail);
    }
  };
  // The input has no name, so that the browser can never submit the token in a URL.
  return (
    <main class="sign-in">
      <form class="card" onSubmit={submit}>
        <h1>Sign in to Ledgerline</h1>
        <p class="muted">Ask the operator of this gateway for a token. The console only reads, so the reader role is sufficient.</p>
        <label for="token">Token</label>
        <input ref={input} id="token" type="password" autocomplete="off" required aria-invalid={failure !== undefined} />
        {failure !== undefined && (
          <p class="failure" role="alert">
            {failure}
          </p>
        )}
        <button type="submit" class="primary">
          Sign in
        </button>
        <p class="footnote">The token is kept until you sign out or close this tab.</p>
      </form>
    </main>
  );
}
