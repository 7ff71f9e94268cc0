package io.millrace.database.table.remote;

import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.thread.Threads;
import io.millrace.coordination.time.Ticker;
import io.millrace.storage.call.PeerCalls;

/**
 * What a node needs to ask shards.
 *
 * @param self how it calls itself, also while it is not listed as live
 */
record FragmentCaller(NodeInfo self, PeerCalls calls, Threads threads, Ticker ticker, ReplicaHealth health) {}
