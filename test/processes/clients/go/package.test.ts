// Lints and tests the Go module, and uses it from an empty project.
import { testPackage } from '../suite.ts';
import { language } from './language.ts';

testPackage(language);
