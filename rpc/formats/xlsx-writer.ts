// The part of the library that workbook.ts loads on demand. Importing the library itself that way would add all of it
// to the console's bundle.
export { writeXlsxStream } from 'hucre/xlsx';
