package io.millrace.database.activity;

import java.net.InetAddress;
import java.time.Instant;

/**
 * The statement that a client sent to some node, and of which other nodes run fragments.
 *
 * @param address of the client
 * @param text    as its own node logs it
 */
public record InitialQuery(String id, InetAddress address, Instant startedAt, String text, boolean hasSecret) {}
