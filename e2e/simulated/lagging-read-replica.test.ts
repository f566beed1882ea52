/** The matrix of routes at a lagging read replica. */
import { laggingMatrix } from '../faults/lagging/matrix.ts';

laggingMatrix('read replica');
