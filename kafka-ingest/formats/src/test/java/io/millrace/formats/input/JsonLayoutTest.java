package io.millrace.formats.input;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.formats.Golden;
import io.millrace.formats.unknown.UnknownField;
import io.millrace.formats.unknown.UnknownFields;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Schema;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a reader has learned from earlier messages must not change how it reads a message. */
final class JsonLayoutTest {
    private static final String LONG_NAME = "a_name_that_is_longer_than_three_words";
    private static final String FEW = "n UInt8, s String, e Enum8('x' = 1, 'a longer name' = 2), t DateTime('UTC'),"
            + " o Nullable(Int32), l LowCardinality(String), a Array(String), " + LONG_NAME + " Int64";
    /** More than one method handle takes. */
    private static final String MANY = FEW
            + IntStream.range(0, 20).mapToObj(i -> ", c" + i + " Int16").collect(Collectors.joining());

    /** Drives decoders as a consumer does. */
    private static final class Reading {
        private final UnknownFields unknown;
        private final BlockBuilder rows;
        private final Supplier<RowDecoder> decoders;

        Reading(Schema schema, int keptColumn, boolean learns) {
            this.unknown = new UnknownFields(false, keptColumn);
            this.rows = new BlockBuilder(schema, 1);
            RowDecoder learning = decoder(schema);
            this.decoders = () -> learns ? learning : decoder(schema);
        }

        private RowDecoder decoder(Schema schema) {
            RowDecoder decoder = new MessageDecoder(
                    new JsonEachRowReader(schema, Golden.DEFAULTS, false, new JsonEachRowReader.Learning(4, 15)),
                    schema,
                    Golden.DEFAULTS);
            assertThat(decoder.tellUnknownFields(unknown)).isTrue();
            return decoder;
        }

        /** Its rows, or its error. */
        String read(byte[] bytes, int length, int offset) {
            rows.clear();
            unknown.beginMessage();
            try {
                decoders.get().decode(bytes, 0, length, rows);
                unknown.place(new UnknownField.Origin("topic", 0, offset, -1));
                return Golden.tsv(rows.build());
            } catch (UserException e) {
                unknown.forgetMessage();
                return "error " + e.getMessage();
            }
        }
    }

    @Test
    void aBraceIsNoCommaWhateverCameBefore() {
        Reading reading = new Reading(Golden.schema("n UInt8, m UInt8"), UnknownFields.NO_COLUMN, true);
        List<String> results = Stream
                .of("{'n':1,'m':2}", "{'m':3}", "{'n':4{'m':5}", "{'m':6}", "{'n':7,'m':8}", ",'m':9}")
                .map(text -> text.replace('\'', '"').getBytes(StandardCharsets.UTF_8))
                .map(bytes -> reading.read(bytes, bytes.length, 0).substring(0, 3))
                .toList();

        assertThat(results).containsExactly("1\t2", "0\t3", "err", "0\t6", "7\t8", "err");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6})
    void readsAsANewReaderDoes(int seed) {
        Random random = new Random(seed);
        boolean keeps = seed % 3 == 0;
        Schema schema = Golden.schema((seed % 2 == 0 ? MANY : FEW) + (keeps ? ", kept String" : ""));
        int keptColumn = keeps ? schema.size() - 1 : UnknownFields.NO_COLUMN;
        List<String> names = IntStream.range(0, schema.size()).mapToObj(i -> schema.field(i).name()).toList();
        Reading learning = new Reading(schema, keptColumn, true);
        Reading fresh = new Reading(schema, keptColumn, false);
        List<String> usual = names;
        int errorCount = 0;
        for (int offset = 0; offset < 2000; offset++) {
            if (random.nextInt(60) == 0) {
                usual = random.nextBoolean() ? names : changed(names, random);
            }
            String text = object(random.nextInt(6) == 0 ? changed(usual, random) : usual, random);
            text = random.nextInt(10) == 0 ? damaged(text, random) : text;
            // What follows the message in its array looks like more of it.
            byte[] bytes = (text + (random.nextBoolean() ? "" : "1}\",\"s\":\"more of the same\"}"))
                    .getBytes(StandardCharsets.UTF_8);
            String expected = fresh.read(bytes, text.length(), offset);

            assertThat(learning.read(bytes, text.length(), offset)).as("offset %d: %s", offset, text)
                    .isEqualTo(expected);
            errorCount += expected.startsWith("error") ? 1 : 0;
        }
        assertThat(learning.unknown.take()).isEqualTo(fresh.unknown.take())
                .matches(fields -> keeps || !fields.isEmpty());
        assertThat(errorCount).isBetween(100, 1000);
    }

    private static List<String> changed(List<String> keys, Random random) {
        List<String> changed = new ArrayList<>(keys);
        for (int i = random.nextInt(3); i >= 0; i--) {
            int at = random.nextInt(changed.size());
            String other = changed.get(random.nextInt(changed.size()));
            switch (random.nextInt(6)) {
                case 0 -> changed.remove(at);
                case 1 -> changed.add(at, "unknown" + random.nextInt(3));
                case 2 -> changed.add(at, other);
                case 3 -> changed.add(at, other.toUpperCase(Locale.ROOT));
                case 4 -> changed.add(other);
                default -> Collections.rotate(changed, at);
            }
        }
        return changed;
    }

    private static String object(List<String> keys, Random random) {
        return keys.stream()
                .map(key -> '"' + key + "\":" + (random.nextInt(100) == 0 ? " " : "") + value(key, random))
                .collect(Collectors.joining(",", "{", "}"));
    }

    private static String value(String key, Random random) {
        List<String> values = switch (key.toLowerCase(Locale.ROOT)) {
            case "s", "l" -> List.of("''", "'short'", "'a\\/b'", "'text that is longer than 16 bytes'", "12");
            case "e" -> List.of("'x'", "'a longer name'", "'\\u0078'", "2");
            case "t" -> List.of("'2024-02-29 10:11:12'", "'1970-01-01T00:00:00'", "1700000000");
            case "a" -> List.of("[]", "['x', '']");
            default -> List.of("0", "17", "'3'");
        };
        return random.nextInt(12) == 0 ? "null" : values.get(random.nextInt(values.size())).replace('\'', '"');
    }

    private static String damaged(String text, Random random) {
        int at = random.nextInt(text.length());
        return random.nextBoolean() ? text.substring(0, at)
                : text.substring(0, at) + "{},:\"n 9".charAt(random.nextInt(8)) + text.substring(at + 1);
    }
}
