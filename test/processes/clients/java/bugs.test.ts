// Checks that the conformance suite detects bugs that are planted in the Java client.
import { testPlantedBugs } from '../suite.ts';
import { language } from './language.ts';

testPlantedBugs(language);
