package io.millrace.storage.sweep;

import io.millrace.coordination.log.PartId;
import io.millrace.storage.part.BinaryCodec;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Which of these parts does a node need?
 *
 * @param asksToVouch otherwise the node reads no log, and its answer is good only for keeping objects
 * @param parts       by table
 */
record NeedsQuestion(boolean asksToVouch, Map<UUID, List<PartId>> parts) {
    static final BinaryCodec<NeedsQuestion> CODEC = BinaryCodec.of(NeedsQuestion.class);

    static NeedsQuestion about(Collection<ColdObject> objects, boolean asksToVouch) {
        return new NeedsQuestion(asksToVouch, objects.stream()
                .collect(Collectors.groupingBy(ColdObject::table,
                        Collectors.mapping(ColdObject::part, Collectors.toList()))));
    }
}
