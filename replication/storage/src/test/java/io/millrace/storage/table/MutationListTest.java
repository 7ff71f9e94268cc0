package io.millrace.storage.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.log.ContentChecksum;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.LogEntryCodec;
import io.millrace.coordination.log.Mutation;
import io.millrace.coordination.log.MutationCommand;
import io.millrace.coordination.log.MutationEvent;
import io.millrace.coordination.log.MutationList;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.part.GoldenFile;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.PartState;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class MutationListTest {
    private static final MutationCommand COMMAND = new MutationCommand(List.of("(DELETE WHERE 1)"), List.of("p"), 3,
            true, "program");
    private static final List<String> REPLICAS = List.of("a", "b");

    private final StringBuilder log = new StringBuilder();
    private MutationList list = MutationList.NONE;
    private long lastIndex = 9;

    private long append(String writer, MutationEvent event) {
        LogEntry.MutationChanged entry = new LogEntry.MutationChanged("token", writer, event);
        write(entry);
        list = list.after(entry, ++lastIndex, 1000);
        return lastIndex;
    }

    private void write(LogEntry entry) {
        String text = LogEntryCodec.encode(entry);
        assertThat(LogEntryCodec.decode(text, "test")).isEqualTo(entry);
        log.append(text).append('\n');
    }

    private long submit() {
        return append("a", new MutationEvent.Submitted(COMMAND));
    }

    private static PartFact part(String partition, long block) {
        return new PartFact(new PartId(1, block), partition, 1, 1, new ContentChecksum(1, 2), "f", 1, block, block, 0,
                List.of());
    }

    @Test
    void isPendingOnlyForOlderPartsOfItsPartitions() {
        long id = submit();
        assertThat(list.pendingFor(part("p", 1))).hasSize(1);
        assertThat(list.pendingFor(part("q", 1))).isEmpty();
        assertThat(list.pendingFor(part("p", id + 1))).isEmpty();
        assertThat(list.pendingFor(part("p", 1).advancedTo(id))).isEmpty();
    }

    @Test
    void aKilledMutationStaysPendingForStandInsOfPartsThatHadIt() {
        append("a", new MutationEvent.Killed(submit(), List.of(new MutationEvent.Blocks("p", 3, 5))));
        assertThat(list.pendingFor(part("p", 4))).isEmpty();
        assertThat(list.pendingFor(part("p", 2))).hasSize(1);
    }

    @Test
    void forgetsOnlyWhatAllReplicasHavePurged() {
        long waiting = submit();
        append("a", new MutationEvent.Purged(List.of(waiting), REPLICAS));
        for (int i = 0; i < 120; i++) {
            long id = submit();
            REPLICAS.forEach(replica -> append(replica, new MutationEvent.Purged(List.of(id), REPLICAS)));
        }
        assertThat(list.all()).hasSize(102);
        assertThat(list.unfinished()).extracting(Mutation::id).containsExactly(waiting);
        assertThat(list.mayHaveChanged(part("p", waiting + 1))).isTrue();

        append("a", new MutationEvent.Purged(List.of(waiting), List.of("a"))); // b was removed
        assertThat(list.unfinished()).isEmpty();
    }

    @Test
    void theFormatsStayTheSame() throws IOException {
        append("a", new MutationEvent.Purged(List.of(submit()), REPLICAS));
        long id = submit();
        append("a", new MutationEvent.Unchanged(List.of(new PartId(1, 2)), id));
        append("a", new MutationEvent.Failed(id, "p_3_3_0", "CANNOT_PARSE_TEXT", "reason", 2000));
        append("b", new MutationEvent.Killed(id, List.of(new MutationEvent.Blocks("p", 3, 5))));
        PartRecord mutated = new PartRecord(new UUID(1, 2), part("p", 1), PartState.LOCAL, "token", "a", 7)
                .advancedTo(id);
        write(new LogEntry.PartsReplaced("token", "a", List.of(new PartId(3, 4)), mutated.fact()));

        GoldenFile.check("mutation-entries-1.txt", log.toString().getBytes(StandardCharsets.UTF_8));
        GoldenFile.check("mutations-1.txt", list.encode());
        GoldenFile.check("part-record-3.bin", mutated.encode());
        assertThat(MutationList.decode(GoldenFile.read("mutations-1.txt"))).isEqualTo(list);
        assertThat(PartRecord.decode(GoldenFile.read("part-record-3.bin"))).isEqualTo(mutated);
    }
}
