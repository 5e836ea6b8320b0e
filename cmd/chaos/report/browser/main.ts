// The script of `report.html`. It draws the timeline from the data that is embedded in the page.
import { drawTimeline } from '../../../timeline/timeline.ts';

const root = document.getElementById('timeline');
if (root !== null) drawTimeline(root, JSON.parse(document.getElementById('timeline-data')?.textContent ?? ''));
