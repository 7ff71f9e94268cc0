package io.millrace.lake.api;

import java.util.List;

/**
 * The one writer of a table with a key.
 *
 * @param predecessors the ids of the writers whose rows it may replace, until it has committed
 * @param overwritesOthers whether it replaces rows that other engines have written or changed. Otherwise they are an error
 */
public record LakeOwner(String writerId, List<String> predecessors, boolean overwritesOthers) {
    public LakeOwner {
        predecessors = List.copyOf(predecessors);
    }
}
