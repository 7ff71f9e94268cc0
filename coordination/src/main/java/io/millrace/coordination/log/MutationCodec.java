package io.millrace.coordination.log;

import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.codec.ValueFormat;
import java.util.List;
import java.util.Optional;

/** The text form of mutations: events inside log entries, and a replica's list as type {@code mutations}. */
final class MutationCodec {
    private static final ValueFormat FORMAT = new ValueFormat("mutations", 1);

    private MutationCodec() {}

    static String encode(MutationList list) {
        return FORMAT.encode(new Fields().with("lastForgottenId", list.lastForgottenId())
                .withObjects("all", list.all().stream().map(MutationCodec::fields).toList()));
    }

    static MutationList decode(String text) {
        Fields f = FORMAT.decode(text, "(a replica's list of mutations)");
        return new MutationList(f.objects("all").stream().map(MutationCodec::mutation).toList(),
                f.longValue("lastForgottenId"));
    }

    static Fields fields(MutationEvent event) {
        Fields f = new Fields();
        return switch (event) {
            case MutationEvent.Submitted e -> f.with("kind", "submitted").with("command", fields(e.command()));
            case MutationEvent.Unchanged e ->
                f.with("kind", "unchanged").withStrings("parts", texts(e.parts())).with("dataVersion", e.dataVersion());
            case MutationEvent.Failed e -> f.with("kind", "failed")
                    .with("id", e.id())
                    .with("part", e.partName())
                    .with("code", e.code())
                    .with("reason", e.reason())
                    .with("atMs", e.atMs());
            case MutationEvent.Killed e ->
                f.with("kind", "killed").with("id", e.id()).withObjects("spared", fields(e.spared()));
            case MutationEvent.Purged e ->
                f.with("kind", "purged").withStrings("ids", texts(e.ids())).withStrings("replicas", e.replicas());
        };
    }

    static Fields fields(MutationCommand command) {
        Fields f = new Fields().withStrings("texts", command.texts())
                .withStrings("partitions", command.partitions())
                .with("schemaVersion", command.schemaVersion())
                .with("lightweight", command.isLightweight())
                .with("program", command.program());
        return command.isMove() ? f.with("move", true) : f;
    }

    private static Fields fields(Mutation mutation) {
        Fields f = new Fields().with("id", mutation.id())
                .with("createdAtMs", mutation.createdAtMs())
                .with("command", fields(mutation.command()))
                .withObjects("spared", fields(mutation.spared()))
                .withStrings("purgedBy", mutation.purgedBy())
                .with("done", mutation.isDone());
        mutation.failure().ifPresent(failure -> f.with("failure", fields(failure)));
        return f;
    }

    private static List<Fields> fields(List<MutationEvent.Blocks> ranges) {
        return ranges.stream()
                .map(each -> new Fields().with("partition", each.partition())
                        .with("min", each.minBlock())
                        .with("max", each.maxBlock()))
                .toList();
    }

    private static List<String> texts(List<?> values) {
        return values.stream().map(Object::toString).toList();
    }

    static MutationEvent event(Fields f) {
        return switch (f.string("kind")) {
            case "submitted" -> new MutationEvent.Submitted(command(f.object("command")));
            case "unchanged" -> new MutationEvent.Unchanged(f.strings("parts").stream().map(PartId::parse).toList(),
                    f.longValue("dataVersion"));
            case "failed" -> failure(f);
            case "killed" -> new MutationEvent.Killed(f.longValue("id"), spared(f));
            case "purged" ->
                new MutationEvent.Purged(f.strings("ids").stream().map(Long::valueOf).toList(), f.strings("replicas"));
            default -> throw new IllegalArgumentException(
                    "unknown mutation event '" + f.string("kind") + "'; upgrade the node");
        };
    }

    private static MutationCommand command(Fields f) {
        return new MutationCommand(f.strings("texts"), f.strings("partitions"), f.intValue("schemaVersion"),
                f.booleanValue("lightweight"), f.string("program"), f.has("move") && f.booleanValue("move"));
    }

    private static Mutation mutation(Fields f) {
        return new Mutation(f.longValue("id"), f.longValue("createdAtMs"), command(f.object("command")),
                f.has("failure") ? Optional.of(failure(f.object("failure"))) : Optional.empty(), spared(f),
                f.strings("purgedBy"), f.booleanValue("done"));
    }

    private static MutationEvent.Failed failure(Fields f) {
        return new MutationEvent.Failed(f.longValue("id"), f.string("part"), f.string("code"), f.string("reason"),
                f.longValue("atMs"));
    }

    private static List<MutationEvent.Blocks> spared(Fields f) {
        return f.objects("spared")
                .stream()
                .map(each -> new MutationEvent.Blocks(each.string("partition"), each.longValue("min"),
                        each.longValue("max")))
                .toList();
    }
}
