package io.millrace.pipelines.proposal;

import io.millrace.formats.infer.LosslessGuess;
import io.millrace.ingest.block.KeptMessage;
import io.millrace.ingest.peek.TopicSample;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.NullableType;
import io.millrace.values.type.Schema;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.dynamic.DynamicType;
import io.millrace.values.type.dynamic.JsonType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.tuple.TupleType;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/** Proposes a pipeline for a sample. The same sample and request give the same proposal. */
public record PipelineProposer(TopicSample sample, SampleParser parser, PipelineRequest request) {
    /** Times are recognised here, and NULL shows which values are missing. */
    private static final Map<String, String> OF_VALUES = Map.of("input_format_try_infer_dates", "0",
            "input_format_try_infer_datetimes", "0", "schema_inference_make_columns_nullable", "1");
    private static final Map<String, String> OF_SCHEMA = Map.of("schema_inference_make_columns_nullable", "auto");
    private static final Map<String, String> EXACT = Map.of(FormatSetting.INPUT_FORMAT_EXACT_VALUES.settingName(), "1");
    /** One message in this many may be an outlier that no type makes room for. */
    private static final int TOLERATED = 50;

    /** @param now stands in for the timestamps if the messages have none */
    public Proposal propose(Instant now) {
        Envelope envelope = Envelope.of(fields());
        ColumnChooser chooser = new ColumnChooser(parser.hasSchema(), parser.isJson(), envelope.isChange(),
                request.hasOnlyLake(),
                envelope.isWrapped() && parser.isJson()
                        ? ConnectField.declaredIn(sample.messages(), parser, envelope.isChange())
                        : Map.of());
        boolean hasKeys = !sample.messages().isEmpty()
                && sample.messages().stream().allMatch(message -> message.content().keyLength() > 0);
        String format = parser.table().format();
        LocalDate today = LocalDate.ofInstant(usualTime().orElse(now), ZoneOffset.UTC);
        TargetDesign design = TargetDesign.of(envelope, chooser, envelope.isChange() ? keyFields(envelope) : List.of(),
                envelope.isChange() ? hasKeys : sample.topic().isCompacted(), request.structure(),
                LaterFields.of(format, request), request.lake().isPresent(), today);
        FreeNames names = FreeNames.of(request, sample.topic().name());
        Optional<LakeText> lake = request.lake()
                .map(named -> new LakeText(design, named, LakeColumns.of(design, keys(), today), names, today));
        PipelineText text = new PipelineText(design, request, names, sample.topic().name(), format,
                formatSettings(design), today, lake);

        List<Proposal.Line> lines = new ArrayList<>(text.statements());
        lines.add(new Proposal.Line(Proposal.Kind.FORMAT, format, format, kindOfMessages(envelope)));
        design.columns()
                .forEach(column -> lines
                        .add(new Proposal.Line(Proposal.Kind.COLUMN, column.name(), column.type().text(),
                                column.reason() + "."
                                        + lake.map(each -> each.columns().remarksOn(column.name())).orElse(""))));
        lines.addAll(new ProposalNotes(sample, text, parser.hasSchema()).all());
        if ((envelope.isPlain() && !design.isReplacing()) || parser.table().reading().deduplication().isPresent()) {
            new RepeatNote(sample, parser, new Schema(new ViewQuery(design).queueColumns())).line()
                    .ifPresent(lines::add);
        }
        return new Proposal(lines);
    }

    private List<String> keys() {
        return sample.messages().stream().map(message -> new String(message.key(), StandardCharsets.UTF_8)).toList();
    }

    private List<FieldSample> fields() {
        SampleParser probe = parser.with(parser.hasSchema() ? OF_SCHEMA : OF_VALUES);
        Schema inferred;
        try {
            inferred = probe.infer(sample.messages());
        } catch (UserException e) {
            if (request.structure().isEmpty()) {
                throw e;
            }
            return List.of(); // the structure alone decides, and the dry run shows what is wrong with the messages
        }
        List<KeptMessage> withValues = withValues();
        ParsedSample parsed = probe.parse(withValues, inferred, "");
        List<FieldSample> fields = FieldSample.of(inferred, parsed.rows());
        Envelope envelope = Envelope.of(fields);
        if (!isGuessedFromText(envelope)) {
            return fields;
        }
        Schema wide = !parser.isJson() || areFew(parsed.rejected()) || !envelope.isPlain() ? inferred
                : widened(inferred, parsed.rejected().stream().map(RejectedMessage::message).toList(), probe);
        Schema lossless = new NumberFields(parser.isJson()).lossless(wide, withValues, probe);
        return FieldSample.of(lossless, probe.with(EXACT).parse(withValues, lossless, "").rows());
    }

    private List<KeptMessage> withValues() {
        return sample.messages().stream().filter(message -> message.content().hasValue()).toList();
    }

    private boolean isGuessedFromText(Envelope envelope) {
        return !parser.hasSchema() && !envelope.isWrapped() && !parser.table().format().matches("(?i)BSON.*|MsgPack");
    }

    /** Those with which the Kafka table rejects a later message rather than change its values. */
    private Map<String, String> formatSettings(TargetDesign design) {
        Map<String, String> settings = new TreeMap<>();
        Schema queue = new Schema(new ViewQuery(design).queueColumns());
        List<FieldSample> fields = design.envelope().fields();
        if (!fields.isEmpty() && isGuessedFromText(design.envelope()) && !needsConversions(design, queue)) {
            settings.putAll(EXACT);
        }
        if (queue.fields().stream().map(Field::type).anyMatch(PipelineProposer::guessesTypes)) {
            settings.putAll(LosslessGuess.NO_DATE_GUESSES);
        }
        // The first row of a message without a header would be skipped as the names of unknown columns.
        if (parser.table().format().matches("(?i).*WithNames") && !fields.isEmpty()
                && fields.stream().allMatch(field -> queue.indexOf(field.name()) >= 0)) {
            settings.put(FormatSetting.INPUT_FORMAT_SKIP_UNKNOWN_FIELDS.settingName(), "0");
        }
        return settings;
    }

    /** Whether the user has given a type that takes the sample only by converting it, such as UInt8 for "007". */
    private boolean needsConversions(TargetDesign design, Schema queue) {
        ToIntFunction<SampleParser> rejected = each -> each.parse(withValues(), queue, "").rejected().size();
        return design.read().stream().anyMatch(ColumnChoice::isGiven)
                && rejected.applyAsInt(parser.with(EXACT)) > rejected.applyAsInt(parser);
    }

    private static boolean guessesTypes(DataType type) {
        return TypeTraits.contains(type, inner -> inner instanceof JsonType || inner instanceof DynamicType);
    }

    /** Inference follows the majority. But many messages that differ are no accident, and must not become dead letters. */
    private Schema widened(Schema inferred, List<KeptMessage> rejected, SampleParser probe) {
        DataType text = new NullableType(StringType.STRING);
        List<KeptMessage> wellFormed = probe
                .parse(rejected,
                        new Schema(inferred.fields().stream().map(field -> new Field(field.name(), text)).toList()), "")
                .accepted();
        SampleParser ofOneField = probe.with(Map.of("input_format_skip_unknown_fields", "1"));
        return new Schema(inferred.fields()
                .stream()
                .map(field -> (TypeTraits.plain(field.type()) instanceof TupleType
                        ? Stream.of(field, new Field(field.name(), JsonType.JSON))
                        : Stream.of(field))
                        .filter(each -> areFew(ofOneField.parse(wellFormed, new Schema(List.of(each)), "").rejected()))
                        .findFirst()
                        .orElseGet(() -> new Field(field.name(), text)))
                .toList());
    }

    private boolean areFew(List<RejectedMessage> rejected) {
        return rejected.size() * TOLERATED <= sample.messages().size();
    }

    private Optional<Instant> usualTime() {
        long[] times = sample.messages()
                .stream()
                .mapToLong(message -> message.content().timestampMs())
                .sorted()
                .toArray();
        return times.length == 0
                || EpochUnit.of((double) times[times.length / 2]).filter(EpochUnit.MILLIS::equals).isEmpty()
                        ? Optional.empty()
                        : Optional.of(Instant.ofEpochMilli(times[times.length / 2]));
    }

    /** The primary key of the source, which Debezium sends as the message's key. Empty unless the rows have all its fields. */
    private List<String> keyFields(Envelope envelope) {
        List<String> names = parser.inferKeys(sample.messages()).map(keys -> {
            int payload = keys.indexOf("schema") < 0 ? -1 : keys.indexOf("payload");
            return payload >= 0 && TypeTraits.plain(keys.field(payload).type()) instanceof TupleType members
                    ? members.names()
                    : keys.fields().stream().map(Field::name).toList();
        }).orElse(List.of());
        return names.stream().allMatch(name -> FieldSample.find(envelope.fields(), name).isPresent()) ? names
                : List.of();
    }

    private String kindOfMessages(Envelope envelope) {
        String rows = envelope.isChange() ? "The messages are Debezium's change events"
                : envelope.isWrapped() ? "The messages are Kafka Connect's, with the row in payload"
                        : sample.topic().isCompacted()
                                ? "The topic is compacted, so each message is the new state of its key"
                                : "The messages are events";
        boolean isDeclared = parser.hasSchema() || envelope.isWrapped();
        return rows + ". The columns come from " + (isDeclared ? "their schema." : "their values.");
    }
}
