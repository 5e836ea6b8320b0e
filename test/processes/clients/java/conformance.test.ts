// Runs the conformance suite against the Java client.
import { testConformance } from '../suite.ts';
import { language } from './language.ts';

testConformance(language);
