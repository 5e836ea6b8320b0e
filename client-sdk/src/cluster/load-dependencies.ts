// Loads the CommonJS dependencies. Bundled into an ES module, they need a global `require` for the built-in modules, or
// fail with "Dynamic require is not supported". It exists only while they load. Entry points import this file first.
import { removeTemporaryRequire } from './temporary-require.ts';
import '@grpc/grpc-js';
import 'protobufjs/minimal.js';

removeTemporaryRequire();
