package io.spirula.mds.rank;

import io.spirula.mds.caps.CoherenceServices;
import io.spirula.mds.request.RequestServer;

/**
 * The clients' state at a rank, which moves with a subtree: their sessions, their caps and locks, and their requests.
 */
record RankClients(SessionMap sessions, CoherenceServices coherence, RequestServer server) {}
