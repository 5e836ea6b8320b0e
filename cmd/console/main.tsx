// The entry point of the console's bundle.
import { render } from 'preact';
import { App } from './app.tsx';

render(<App />, document.body.appendChild(document.createElement('div')));
