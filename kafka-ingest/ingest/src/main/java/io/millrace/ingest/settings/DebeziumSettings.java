package io.millrace.ingest.settings;

import io.millrace.formats.debezium.DebeziumDecoder;
import io.millrace.formats.debezium.SettingJson;
import io.millrace.formats.debezium.SourceHistory;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Schema;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The settings of the format Debezium.
 *
 * @param history empty unless the table is a mirror's
 */
public record DebeziumSettings(String placeholder, Optional<SourceHistory> history) {
    public static final String PLACEHOLDER = "kafka_debezium_placeholder";
    public static final String HISTORY = "kafka_mirror_history";
    /** The name of the view that fills the mirror, in the same database. */
    public static final String VIEW = "kafka_mirror_view";
    /** What the mirror asks or does. The format does not read it. */
    public static final String STATE = "kafka_mirror_state";
    /** The settings that the tables of a mirrored database do not copy, so that a change in the database holds for all. */
    public static final List<String> OF_DATABASE = Stream
            .concat(VerificationSettings.NAMES.stream(), MirrorLakeSettings.NAMES.stream())
            .toList();
    public static final DebeziumSettings DEFAULT = new DebeziumSettings(DebeziumDecoder.USUAL_PLACEHOLDER,
            Optional.empty());

    /** @param text of a setting by its name; empty if it is not given */
    static DebeziumSettings parse(UnaryOperator<String> text) {
        var _ = VerificationSettings.parse(text);
        var _ = MirrorLakeSettings.parse(text);
        if (!text.apply(VIEW).isEmpty()
                && MirrorLakeSettings.NAMES.stream().anyMatch(name -> !text.apply(name).isEmpty())) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    MirrorLakeSettings.PLACE
                            + " and its options are settings of a mirrored database, in its table _topics."
                            + " For one mirror, create an Iceberg table with ORDER BY, and an INCREMENTAL view TO it");
        }
        // A look into a topic has no format yet.
        Stream<String> ofDatabase = OF_DATABASE.stream()
                .filter(_ -> !text.apply("kafka_format").isEmpty());
        for (String name : Stream.concat(Stream.of(PLACEHOLDER, HISTORY, VIEW, STATE), ofDatabase).toList()) {
            if (!text.apply(name).isEmpty() && !DebeziumDecoder.isFormat(text.apply("kafka_format"))) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS, name + " needs the format " + DebeziumDecoder.FORMAT);
            }
        }
        if (text.apply(HISTORY).isEmpty() != text.apply(VIEW).isEmpty()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "Set both " + HISTORY + " and " + VIEW + ", or neither");
        }
        return new DebeziumSettings(text.apply(PLACEHOLDER).isEmpty() ? DEFAULT.placeholder : text.apply(PLACEHOLDER),
                Optional.of(text.apply(HISTORY))
                        .filter(json -> !json.isEmpty())
                        .map(json -> SettingJson.parse(HISTORY, json, SourceHistory.class)));
    }

    public DebeziumDecoder decoder(Schema columns, boolean readsTombstones, FormatSettings formats) {
        return new DebeziumDecoder(columns, history, placeholder, readsTombstones, formats);
    }
}
