package io.millrace.backup.load;

import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.codec.ValueFormat;
import io.millrace.coordination.commit.JointCommit;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.fence.FenceToken;
import io.millrace.coordination.log.LogEntryCodec;
import io.millrace.coordination.table.TablePath;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * What the coordinator and other nodes say in a call. Each message is {@code load-call/1}, written as a znode's value is. A callee may send
 * {@link Read} and {@link Notice} before its answer.
 */
sealed interface LoadMessage {
    String SERVICE = "load";
    ValueFormat FORMAT = new ValueFormat("load-call", 1);

    /**
     * What goes into one staged table, or into its outbox.
     *
     * @param saved      the table's UUID in the backup
     * @param shards     of the backup, in the order in which they are loaded
     * @param partitions empty for all
     * @param target     of a twin: the table that stays. Its storage policy holds for the twin too
     */
    record Task(UUID staged, UUID saved, List<String> shards, Optional<Set<String>> partitions,
            Optional<UUID> target) {}

    /**
     * What a table has got in one shard.
     *
     * @param savedRows those in the backup's parts; mutations may have left fewer
     * @param logIndex  no entry with these rows is above it
     */
    record Outcome(UUID table, long savedRows, long rows, long logIndex) {}

    /** @param replaced the table partitions whose present rows go */
    record Twin(UUID staged, UUID target, Set<String> replaced) {}

    /**
     * Steps 2 and 3. Answered by {@link Done}.
     *
     * @param backup the reader's handle, in Base64. It has credentials
     */
    record Load(String backup, List<Task> tasks) implements LoadMessage {
        @Override
        public String toString() {
            return "Load" + tasks;
        }
    }

    /** Steps 4 and 7. Answered by {@link Done}. Rows are counted only in staged tables. */
    record Await(List<Outcome> tables) implements LoadMessage {}

    /** Step 5. Answered by {@link Done}; the call goes on. */
    record Copy(List<Twin> twins) implements LoadMessage {}

    /** Step 6. Answered by {@link Pledged}; the call goes on. */
    record Offer() implements LoadMessage {}

    /** Step 7. Answered by {@link Done}. */
    record Apply() implements LoadMessage {}

    record Read(long files, long bytes) implements LoadMessage {}

    record Notice(String text) implements LoadMessage {}

    record Done(List<Outcome> tables) implements LoadMessage {}

    record Pledged(FenceToken pledge, List<JointCommit.Entries> logs) implements LoadMessage {}

    default byte[] encode() {
        Fields fields = switch (this) {
            case Load load -> is("load").with("backup", load.backup())
                    .withObjects("tasks", each(load.tasks(), LoadMessage::fields));
            case Await await -> is("await").withObjects("tables", each(await.tables(), LoadMessage::fields));
            case Copy copy -> is("copy").withObjects("twins", each(copy.twins(), LoadMessage::fields));
            case Offer _ -> is("offer");
            case Apply _ -> is("apply");
            case Read read -> is("read").with("files", read.files()).with("bytes", read.bytes());
            case Notice notice -> is("notice").with("text", notice.text());
            case Done done -> is("done").withObjects("tables", each(done.tables(), LoadMessage::fields));
            case Pledged pledged -> is("pledged").with("node", pledged.pledge().node())
                    .with("fence", pledged.pledge().version())
                    .withObjects("logs", each(pledged.logs(), LoadMessage::fields));
        };
        return FORMAT.encode(fields).getBytes(StandardCharsets.UTF_8);
    }

    /** @throws CorruptionException it is damaged, or of a later release */
    static LoadMessage decode(byte[] bytes) {
        Fields f = FORMAT.decode(new String(bytes, StandardCharsets.UTF_8), "in a call of a restore");
        return switch (f.string("is")) {
            case "load" -> new Load(f.string("backup"), each(f.objects("tasks"), LoadMessage::task));
            case "await" -> new Await(each(f.objects("tables"), LoadMessage::outcome));
            case "copy" -> new Copy(each(f.objects("twins"), LoadMessage::twin));
            case "offer" -> new Offer();
            case "apply" -> new Apply();
            case "read" -> new Read(f.longValue("files"), f.longValue("bytes"));
            case "notice" -> new Notice(f.string("text"));
            case "done" -> new Done(each(f.objects("tables"), LoadMessage::outcome));
            case "pledged" -> new Pledged(new FenceToken(f.string("node"), f.intValue("fence")),
                    each(f.objects("logs"), LoadMessage::entries));
            default -> throw new CorruptionException("unknown message in a call of a restore: " + f.string("is"));
        };
    }

    private static Fields is(String kind) {
        return new Fields().with("is", kind);
    }

    private static <A, B> List<B> each(List<A> all, Function<A, B> mapping) {
        return all.stream().map(mapping).toList();
    }

    private static Fields fields(Task task) {
        Fields fields = new Fields().with("staged", task.staged().toString())
                .with("saved", task.saved().toString())
                .withStrings("shards", task.shards());
        task.partitions().ifPresent(ids -> fields.withStrings("partitions", ids.stream().sorted().toList()));
        task.target().ifPresent(table -> fields.with("target", table.toString()));
        return fields;
    }

    private static Task task(Fields f) {
        return new Task(UUID.fromString(f.string("staged")), UUID.fromString(f.string("saved")), f.strings("shards"),
                f.has("partitions") ? Optional.of(Set.copyOf(f.strings("partitions"))) : Optional.empty(),
                f.optionalString("target").map(UUID::fromString));
    }

    private static Fields fields(Outcome outcome) {
        return new Fields().with("table", outcome.table().toString())
                .with("savedRows", outcome.savedRows())
                .with("rows", outcome.rows())
                .with("index", outcome.logIndex());
    }

    private static Outcome outcome(Fields f) {
        return new Outcome(UUID.fromString(f.string("table")), f.longValue("savedRows"), f.longValue("rows"),
                f.longValue("index"));
    }

    private static Fields fields(Twin twin) {
        return new Fields().with("staged", twin.staged().toString())
                .with("target", twin.target().toString())
                .withStrings("replaced", twin.replaced().stream().sorted().toList());
    }

    private static Twin twin(Fields f) {
        return new Twin(UUID.fromString(f.string("staged")), UUID.fromString(f.string("target")),
                Set.copyOf(f.strings("replaced")));
    }

    private static Fields fields(JointCommit.Entries log) {
        Map<String, String> versions = new TreeMap<>();
        log.structureVersions().forEach((partition, version) -> versions.put(partition, version.toString()));
        return new Fields().with("path", log.table().path())
                .with("table", log.tableId().toString())
                .withMap("versions", versions)
                .withStrings("entries", each(log.entries(), LogEntryCodec::encode));
    }

    private static JointCommit.Entries entries(Fields f) {
        return new JointCommit.Entries(new TablePath(f.string("path")), UUID.fromString(f.string("table")),
                f.map("versions")
                        .entrySet()
                        .stream()
                        .collect(Collectors.toMap(Map.Entry::getKey, each -> Integer.valueOf(each.getValue()))),
                each(f.strings("entries"), text -> LogEntryCodec.decode(text, "in a call of a restore")));
    }
}
