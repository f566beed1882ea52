/** The matrix of routes at a lagging read replica. */
import { laggingMatrix } from './matrix.ts';

laggingMatrix('read replica');
