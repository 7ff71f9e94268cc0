package io.millrace.coordination.log;

import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.codec.ValueFormat;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.ledger.PositionCodec;
import io.millrace.coordination.table.TablePath;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The text form of {@link LogEntry}: type {@code log-entry}, told apart by the field {@code fact}. */
public final class LogEntryCodec {
    private static final ValueFormat FORMAT = new ValueFormat("log-entry", 1);
    /** Only for entries with a cold part: format level 6 would overlook its place, and refuses this version. */
    private static final ValueFormat COLD_FORMAT = new ValueFormat("log-entry", 2);

    private LogEntryCodec() {}

    /** The znode's text. */
    public static String encode(LogEntry entry) {
        Fields fields = switch (entry) {
            case LogEntry.PartsAdded e -> {
                Fields f = start("parts-added", e).with("viewPath", e.viewPath()).with("viewVersion", e.viewVersion());
                e.blockHash().ifPresent(hash -> f.with("block", hash.toString()));
                yield withScope(f.withObjects("parts", encodeParts(e.parts())), e.scope());
            }
            case LogEntry.PartsReplaced e when e.results().size() > 1 -> start("parts-overwritten-by-several", e)
                    .withStrings("sources", ids(e.sources()))
                    .withObjects("results", encodeParts(e.results()));
            case LogEntry.PartsReplaced e -> start(e.isOverwrite() ? "parts-overwritten" : "parts-replaced", e)
                    .withStrings("sources", ids(e.sources()))
                    .with("result", part(e.result(), Optional.empty()));
            case LogEntry.PartsDropped e -> start("parts-dropped", e).withStrings("parts", ids(e.parts()))
                    .with("reason", e.reason());
            case LogEntry.SchemaChanged e -> start("schema-changed", e).with("schemaVersion", e.schemaVersion())
                    .with("schema", e.schema());
            case LogEntry.MutationChanged e ->
                start("mutation-changed", e).with("event", MutationCodec.fields(e.event()));
            case LogEntry.SwapMark e -> start(e.isEnd() ? "swap-ended" : "swap-started", e);
            case LogEntry.PartLost e -> start("part-lost", e).with("part", e.part().toString())
                    .with("reason", e.reason());
        };
        return (hasColdPart(entry) ? COLD_FORMAT : FORMAT).encode(fields);
    }

    private static boolean hasColdPart(LogEntry entry) {
        return entry instanceof LogEntry.PartsReplaced replaced
                && replaced.results().stream().anyMatch(PartFact::isCold)
                || entry instanceof LogEntry.PartsAdded added && added.parts().stream().anyMatch(PartFact::isCold);
    }

    /** Reads a znode's text. */
    public static LogEntry decode(String text, String where) {
        Fields f = COLD_FORMAT.decode(text, where);
        try {
            String token = f.string("token");
            String replica = f.string("replica");
            String fact = f.string("fact");
            return switch (fact) {
                case "parts-added" -> new LogEntry.PartsAdded(token, replica, f.string("viewPath"),
                        f.intValue("viewVersion"), f.optionalString("block").map(BlockHash::parse),
                        decodeParts(f.objects("parts")), scope(f));
                case "parts-replaced" -> new LogEntry.PartsReplaced(token, replica, ids(f, "sources"),
                        part(f.object("result"), Optional.empty()));
                case "parts-overwritten" ->
                    new LogEntry.PartsReplaced(token, replica, ids(f, "sources"),
                            List.of(part(f.object("result"), Optional.empty())), true);
                case "parts-overwritten-by-several" -> new LogEntry.PartsReplaced(token, replica, ids(f, "sources"),
                        decodeParts(f.objects("results")), true);
                case "parts-dropped" -> new LogEntry.PartsDropped(token, replica, ids(f, "parts"),
                        f.string("reason"));
                case "schema-changed" -> new LogEntry.SchemaChanged(token, replica, f.intValue("schemaVersion"),
                        f.string("schema"));
                case "mutation-changed" ->
                    new LogEntry.MutationChanged(token, replica, MutationCodec.event(f.object("event")));
                case "swap-started" -> new LogEntry.SwapMark(token, replica, false);
                case "swap-ended" -> new LogEntry.SwapMark(token, replica, true);
                case "part-lost" -> new LogEntry.PartLost(token, replica, PartId.parse(f.string("part")),
                        f.string("reason"));
                default -> throw new CorruptionException("unreadable znode " + where + ": unknown fact '" + fact
                        + "'; it was written by a later release: upgrade the node");
            };
        } catch (IllegalArgumentException e) {
            throw new CorruptionException("unreadable znode " + where + ": " + e.getMessage(), e);
        }
    }

    private static Fields withScope(Fields f, CommitScope scope) {
        if (scope.logCount() > 0) {
            f.with("logs", scope.logCount());
        }
        scope.positionsIn().ifPresent(log -> f.with("positionsIn", log.path()));
        return scope.positions().isEmpty() ? f : f.withObjects("positions", PositionCodec.encode(scope.positions()));
    }

    private static CommitScope scope(Fields f) {
        return !f.has("logs") ? CommitScope.UNTOLD
                : new CommitScope(f.intValue("logs"),
                        f.has("positions") ? PositionCodec.decode(f.objects("positions")) : List.of(),
                        f.optionalString("positionsIn").map(TablePath::new));
    }

    private static Fields start(String fact, LogEntry entry) {
        return new Fields().with("fact", fact).with("token", entry.token()).with("replica", entry.replica());
    }

    private static List<String> ids(List<PartId> ids) {
        return ids.stream().map(PartId::toString).toList();
    }

    private static List<PartId> ids(Fields f, String name) {
        return f.strings(name).stream().map(PartId::parse).toList();
    }

    /** A cold part leaves out the folder if the last cold part has the same, so that thousands fit into one transaction. */
    private static List<Fields> encodeParts(List<PartFact> parts) {
        List<Fields> encoded = new ArrayList<>();
        Optional<String> lastFolder = Optional.empty();
        for (PartFact part : parts) {
            encoded.add(part(part, lastFolder));
            lastFolder = part.isCold() ? part.cold().map(ColdPlace::folder) : lastFolder;
        }
        return encoded;
    }

    private static List<PartFact> decodeParts(List<Fields> encoded) {
        List<PartFact> parts = new ArrayList<>();
        Optional<String> lastFolder = Optional.empty();
        for (Fields f : encoded) {
            parts.add(part(f, lastFolder));
            lastFolder = f.has("folder") ? f.optionalString("folder") : lastFolder;
        }
        return parts;
    }

    private static Fields part(PartFact part, Optional<String> lastFolder) {
        Fields f = new Fields().with("id", part.partId().toString())
                .with("partition", part.tablePartition())
                .with("rows", part.rowCount())
                .with("bytes", part.sizeBytes())
                .with("content", part.contentChecksum().toString())
                .with("file", part.fileChecksum())
                .with("level", part.level())
                .with("schemaVersion", part.schemaVersion());
        if (part.minBlock() != PartFact.OWN_LOG_INDEX) {
            f.with("minBlock", part.minBlock()).with("maxBlock", part.maxBlock());
        }
        if (part.dataVersion() != 0) {
            f.with("dataVersion", part.dataVersion());
        }
        part.cold().ifPresent(place -> f.with("disk", place.disk()));
        part.cold()
                .map(ColdPlace::folder)
                .filter(folder -> !lastFolder.equals(Optional.of(folder)))
                .ifPresent(folder -> f.with("folder", folder));
        return f.withObjects("sources",
                part.sourceRanges()
                        .stream()
                        .map(range -> new Fields().with("topicId", range.topicId())
                                .with("topic", range.topic())
                                .with("topicPartition", range.topicPartition())
                                .with("first", range.firstOffset())
                                .with("end", range.endOffsetExclusive()))
                        .toList());
    }

    private static PartFact part(Fields f, Optional<String> lastFolder) {
        return new PartFact(PartId.parse(f.string("id")), f.string("partition"), f.longValue("rows"),
                f.longValue("bytes"), ContentChecksum.parse(f.string("content")), f.string("file"),
                f.intValue("level"), f.longValue("minBlock", PartFact.OWN_LOG_INDEX),
                f.longValue("maxBlock", PartFact.OWN_LOG_INDEX), f.intValue("schemaVersion"),
                f.objects("sources")
                        .stream()
                        .map(range -> new SourceRange(range.string("topicId"), range.string("topic"),
                                range.intValue("topicPartition"), range.longValue("first"), range.longValue("end")))
                        .toList(),
                f.longValue("dataVersion", 0),
                f.optionalString("disk")
                        .map(disk -> new ColdPlace(disk,
                                lastFolder.filter(_ -> !f.has("folder")).orElseGet(() -> f.string("folder")))));
    }
}
