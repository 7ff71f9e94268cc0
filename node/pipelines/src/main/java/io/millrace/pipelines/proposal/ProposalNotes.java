package io.millrace.pipelines.proposal;

import io.millrace.ingest.peek.TopicSample;
import io.millrace.pipelines.naming.PlainNames;
import io.millrace.sql.syntax.SecretText;
import io.millrace.sql.syntax.Setting;
import io.millrace.sql.syntax.SqlText;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;

/** What a reader of a proposal should know besides its statements. Clients find some notes by their names. Pure. */
record ProposalNotes(TopicSample sample, PipelineText text, boolean hasSchema) {
    private static final int FEW_MESSAGES = 100;
    private static final Pattern EMPTY_KEY = Pattern.compile("[{,]\\s*\"\"\\s*:");

    List<Proposal.Line> all() {
        List<Proposal.Line> notes = new ArrayList<>();
        int count = sample.messages().size();
        notes.add(Proposal.Line.note("sample", count, "The sample has " + count + " of about "
                + sample.topic().messageCount()
                + " messages" + sample.cutBy().map(limit -> ", and ends at the limit of " + limit).orElse("") + "."
                + (count < FEW_MESSAGES && !hasSchema ? " That is little to judge by, so check the types." : "")));
        String target = SqlText.name(text.whole());
        notes.add(Proposal.Line.note("target", target, "The rows will be in " + target + "."));
        String queue = SqlText.name(text.names().queue());
        notes.add(Proposal.Line.note("queue", queue, "The Kafka table is " + queue + "."));
        text.lake()
                .map(lake -> SqlText.name(lake.name()))
                .ifPresent(lake -> notes.add(Proposal.Line.note("lake", lake, "The Iceberg table is " + lake + ".")));
        text.design()
                .time(text.today())
                .ifPresent(time -> notes.add(Proposal.Line.note("time", SqlText.identifier(time.name()),
                        "The time of a row is " + time.name() + ".")));
        notes.add(Proposal.Line.note("query", text.query(), "A first query to try."));
        addWarnings((name, reason) -> notes.add(Proposal.Line.note(name, "", reason)));
        return notes;
    }

    private static String fateOfLaterFields(TargetDesign design) {
        ColumnChoice kept = design.added().get(AddedColumn.NEW_FIELDS);
        return design.laterFields() == LaterFields.UNSEEN ? "not stored, and not counted"
                : "counted in system.kafka_new_fields"
                        + (kept == null ? "" : ", and kept in the column " + kept.name());
    }

    private void addWarnings(BiConsumer<String, String> note) {
        TargetDesign design = text.design();
        Envelope envelope = design.envelope();
        String tables = text.lake().isEmpty() || text.request().hasOnlyLake() ? "both tables" : "all three tables";
        String usualName = PlainNames.of(text.topic());
        if (text.request().table().isEmpty() && !text.names().table().name().equals(usualName)) {
            note.accept("names",
                    "A name that begins with " + usualName + " is taken. Perhaps the topic has a pipeline already.");
        }
        if (envelope.isPositional()) {
            note.accept("column_names",
                    "The messages do not name their fields. To name them, give all columns as the structure.");
        } else if (envelope.isPlain() && design.laterFields() != LaterFields.UNSEEN) {
            note.accept("new_fields",
                    "Fields that producers add later are counted in system.kafka_new_fields. With the setting"
                            + " kafka_new_fields = 'add' in the Kafka table, they become columns.");
        }
        if (!envelope.isPlain()) {
            note.accept("new_fields", "Fields that the source adds later are " + fateOfLaterFields(design)
                    + ". To make a column of one, add it to " + tables + " and to the view.");
        } else if (!hasSchema) {
            note.accept("defaults",
                    "If a later message lacks a field or has null in it, the column gets 0, an empty text"
                            + " or the year 1970. Make it Nullable in " + tables + " where that would mislead.");
        }
        if (text.format().equals("RawBLOB")) {
            note.accept("binary",
                    "Each message is stored as it is. If they are Protobuf, give the format ProtobufSingle and the"
                            + " setting kafka_schema = 'file:Message'.");
        }
        if (text.format().contains("JSON") && sample.messages()
                .stream()
                .flatMap(message -> message.value().stream())
                .anyMatch(value -> EMPTY_KEY.matcher(new String(value, StandardCharsets.ISO_8859_1)).find())) {
            note.accept("empty_key",
                    "A field has an empty name. No column can have that, so it is stored only inside an object.");
        }
        design.hidden()
                .forEach(name -> note.accept("hidden_field",
                        "The field " + name + " is left out, since the view needs the virtual column of that name."));
        if (design.isReplacing()) {
            note.accept("versions", envelope.version().explanation());
        } else if (envelope.isChange()) {
            note.accept("no_key",
                    (sample.messages().isEmpty() ? "The registry has no schema for keys" : "The messages have no keys")
                            + ", so the table is a log of all changes. For a copy of the source"
                            + " table, give it a primary key, or set message.key.columns in the connector.");
        } else if (sample.messages().stream().anyMatch(message -> !message.content().hasValue())) {
            note.accept("tombstones", "The topic is not known to be compacted, so its tombstones delete nothing.");
        }
        if (envelope.isChange()) {
            note.accept("no_mirror",
                    "This is no mirror, and does not follow the source's columns. With PostgreSQL the table needs"
                            + " REPLICA IDENTITY FULL, or an update stores a placeholder for a large value that it leaves as it is.");
        }
        if (envelope.isChange() && !envelope.isWrapped() && !hasSchema) {
            note.accept("no_schema",
                    "Without a schema, Debezium's decimals look like Base64 texts, and its dates like numbers."
                            + " Convert them in the view, or set schemas.enable in the converter.");
        }
        if (hasSecret(text.request().settings())) {
            note.accept("password",
                    "The Kafka table's statement has your password. A named collection would keep it out.");
        }
        if (text.lake().filter(lake -> hasSecret(lake.request().settings())).isPresent()) {
            note.accept("lake_secret",
                    "The Iceberg table's statement has your secret. A named collection would keep it out.");
        }
    }

    static boolean hasSecret(List<Setting> settings) {
        return settings.stream().anyMatch(setting -> !SecretText.shown(setting).equals(setting));
    }
}
