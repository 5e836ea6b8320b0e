// The frame of the console. It selects the view that the URL names.
import { ClusterView } from './cluster/cluster-view.tsx';
import { linkTo, useRoute } from './ui/route.ts';

export function App() {
  return <main>{useRoute().view === 'cluster' ? <ClusterView /> : <a href={linkTo('cluster')}>Cluster</a>}</main>;
}
