// Builds the Java client with Maven, and uses its jar in an empty project.
import { testPackage } from '../suite.ts';
import { language } from './language.ts';

testPackage(language);
