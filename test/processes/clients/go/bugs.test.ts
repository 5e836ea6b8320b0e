// Checks that the conformance scenarios detect bugs in the Go client.
import { testPlantedBugs } from '../suite.ts';
import { language } from './language.ts';

testPlantedBugs(language);
