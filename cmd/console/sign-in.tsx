// Asks for a bearer token after the gateway has responded with 401.
import { useEffect, useRef, useState } from 'preact/hooks';
import { getJson, problemOf } from './api/http.ts';
import { storeToken } from './api/session.ts';
import { useTitle } from './ui/page.tsx';

export function SignIn({ onSignedIn }: { readonly onSignedIn: () => void }) {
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
      setFailure(status === 401 ? 'The gateway does not accept this token. It may be incomplete or revoked.' : detail);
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
