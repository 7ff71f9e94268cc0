package io.millrace.storage.tier;

import java.util.Optional;

/**
 * What is left to move in one table, as this node saw it last.
 *
 * @param partCount parts that belong on another disk and have settled, whichever replica is to move them
 * @param failure   why this node's last try failed
 */
public record MoveBacklog(int partCount, Optional<String> failure) {
    static final MoveBacklog NONE = new MoveBacklog(0, Optional.empty());
}
