// Runs the conformance suite with the synchronous and the asynchronous Python client.
import { testConformance } from '../suite.ts';
import { language } from './language.ts';

testConformance(language);
