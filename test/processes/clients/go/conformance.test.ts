// Runs the conformance scenarios with the Go client.
import { testConformance } from '../suite.ts';
import { language } from './language.ts';

testConformance(language);
