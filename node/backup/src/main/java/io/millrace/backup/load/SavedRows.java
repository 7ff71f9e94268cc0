package io.millrace.backup.load;

import io.millrace.backup.format.BackupPart;
import io.millrace.backup.format.BackupReader;
import io.millrace.backup.format.BackupRows;
import io.millrace.backup.load.LoadMessage.Task;
import io.millrace.coordination.log.PartFact;
import io.millrace.storage.load.SavedPart;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The parts that a backup has for a task. For any thread. */
record SavedRows(BackupReader reader) {
    record Amount(long files, long bytes, long rows) {
        static final Amount NONE = new Amount(0, 0, 0);

        Amount plus(Amount other) {
            return new Amount(files + other.files, bytes + other.bytes, rows + other.rows);
        }
    }

    /** In the order of loading. Only the list of one shard is in memory at a time. */
    void forEachPart(Task task, Consumer<SavedPart> to) {
        for (BackupRows rows : shardsOf(task).toList()) {
            partsOf(task, rows).forEach(part -> to.accept(new SavedPart(part.fact(),
                    rows.mutations().pendingFor(part.fact()), () -> reader.open(part.file()))));
        }
    }

    Stream<PartFact> facts(Task task) {
        return shardsOf(task).flatMap(rows -> partsOf(task, rows).stream()).map(BackupPart::fact);
    }

    /** For whole tables, these are the manifest's own figures, and no list is read. */
    Amount amount(Task task) {
        Stream<Amount> amounts = task.partitions().isEmpty()
                ? shardsOf(task).map(rows -> new Amount(rows.partCount(), rows.sizeBytes(), rows.rowCount()))
                : facts(task).map(part -> new Amount(1, part.sizeBytes(), part.rowCount()));
        return amounts.reduce(Amount.NONE, Amount::plus);
    }

    private Stream<BackupRows> shardsOf(Task task) {
        return task.shards().stream().flatMap(shard -> reader.manifest().table(task.saved()).rowsIn(shard).stream());
    }

    private List<BackupPart> partsOf(Task task, BackupRows rows) {
        return reader.parts(task.saved(), rows.shard())
                .stream()
                .filter(part -> task.partitions().map(ids -> ids.contains(part.fact().tablePartition())).orElse(true))
                .toList();
    }
}
