package io.millrace.formats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.formats.capnproto.schema.CapnField;
import io.millrace.formats.capnproto.schema.CapnSchema;
import io.millrace.formats.capnproto.schema.CapnStruct;
import io.millrace.formats.capnproto.schema.CapnType;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CapnSchemaTest {
    private static final Map<String, String> FILES = Map.of("shop/money.capnp",
            "struct Money { cents @0 :Int64; const none :Int8 = -1; }", "ids.capnp", "using Id = UInt32;");
    private static final String ORDER = """
            @0xd88706a6f6a14743;  # "id"
            using Cxx = import "/capnp/c++.capnp";
            $Cxx.namespace("shop;)");
            using import "money.capnp".Money;
            annotation note @0xd88706a6f6a14744 (field, struct) :Text;
            struct Order @0xd88706a6f6a14745 $note("é") {
              id @0 :import "/ids.capnp".Id = 017 $note("key");
              price @2 :List(Money) = [];
              rank @1 :Int8 = Money.none;
              struct @3 :Pair(Text, Money);
              state :union { open @4 :Void; by @5 :Shop; }
              name @6 :Text = "a\\n" "b";
            }
            struct Pair(A, B) { a @0 :A; b @1 :B; }
            interface Shop { buy @0 (order :Order) -> (ok :Bool); }
            """;

    private static CapnStruct parse(String text) {
        return new CapnSchema("shop/order.capnp", text, path -> FILES.getOrDefault(path, "missing")).resolveStruct("");
    }

    private static Stream<String> places(CapnStruct struct) {
        return struct.fields().stream().mapMulti((field, out) -> {
            out.accept(
                    field.name() + "=" + field.offset() + (field.tag() == CapnField.NO_TAG ? "" : "/" + field.tag()));
            if (field.tag() == 0) {
                out.accept("tag=" + struct.tagOffsetBits());
            }
            if (field.type().kind() == CapnType.Kind.GROUP) {
                places(field.type().resolveStruct()).forEach(out);
            }
        });
    }

    @Test
    void placesFieldsAsTheCompilerDoes() {
        for (String line : Golden.resource("capnp-layouts.txt").lines().skip(1).toList()) {
            String[] cell = line.split("\\|", -1);
            CapnStruct struct = parse(cell[0]);
            assertThat(Stream
                    .concat(places(struct),
                            Stream.of("bytes=" + 8 * struct.dataWords(), "pointers=" + struct.pointerCount()))
                    .sorted()
                    .collect(Collectors.joining(" "))).as(cell[0]).isEqualTo(cell[1]);
        }
    }

    @Test
    void resolvesNamesHoweverTheFileWasSaved() {
        for (String text : List.of(ORDER, "\uFEFF" + ORDER.replace("\n", "\r\n"),
                ORDER.replace('\n', '\r').replace(' ', '\u00A0'))) {
            assertThat(parse(text).fields())
                    .map(field -> field.type().name() + " " + field.byDefault().bits() + field.byDefault().bytes())
                    .containsExactly("UInt32 15", "Int8 -1", "List(Money) 0", "Pair 0", "group 0", "Text 0a\nb");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a @1 :Text; | 1: @0 is skipped
            a @0 :Text; b @0 :Text; | 13: @0 is used twice
            a @0 :Text; a @1 :Text; | 13: a is declared twice
            a :Text; | 1: The field a needs a number
            a @0 :String; | 7: String is not declared
            a @0 :Int8 = 128; | 14: 128 is out of range
            a @0 :Text = "x; | 14: The string is not closed
            union { a @0 :Text; } | 7: A union needs at least two members
            using A = A; a @0 :A; | 11: This name refers to itself
            """)
    void errorsNameTheirPlace(String body, String message) {
        assertThatThrownBy(() -> parse("struct M {\n" + body + "\n}"))
                .hasMessageContaining("'shop/order.capnp' at line 2, column " + message);
    }

    @ParameterizedTest
    @CsvSource({"'',struct A {", "a @0 :,List(", "a @0 :M =,("})
    void limitsDepth(String start, String level) {
        assertThatThrownBy(() -> parse("struct M {" + start + level.repeat(5000)))
                .hasMessageContaining("nested more than");
    }

    @Test
    @Timeout(60)
    void damagedTextGivesAStructOrAnError() {
        Random random = new Random(1);
        for (int round = 0; round < 10 * Integer.getInteger("fuzz.rounds", 60); round++) {
            int at = random.nextInt(ORDER.length() - 9);
            int from = random.nextInt(ORDER.length() - 9);
            String text = ORDER.substring(0, at) + ORDER.substring(from, from + random.nextInt(9))
                    + (round % 5 == 0 ? "" : ORDER.substring(at + random.nextInt(9)));
            try {
                parse(text);
            } catch (UserException e) {
                assertThat(e.getMessage()).as(text).containsAnyOf(" at line ", "has no struct");
            }
        }
    }
}
