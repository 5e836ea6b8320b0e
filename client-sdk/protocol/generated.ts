// The code that is generated from client.proto. The SDK's public types must not depend on this file, because the
// declarations for CommonJS cannot resolve its import.
import { ledgerline } from '#gen/client.js';

export const v1 = ledgerline.client.v1;
