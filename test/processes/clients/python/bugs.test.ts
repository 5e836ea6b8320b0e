// The conformance suite catches the bugs that are planted in the Python client.
import { testPlantedBugs } from '../suite.ts';
import { language } from './language.ts';

testPlantedBugs(language);
