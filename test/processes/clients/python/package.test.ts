// Lints and tests the Python client, and uses its wheel in an empty project.
import { testPackage } from '../suite.ts';
import { language } from './language.ts';

testPackage(language);
