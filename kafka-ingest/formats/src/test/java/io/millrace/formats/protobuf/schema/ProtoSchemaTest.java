package io.millrace.formats.protobuf.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.values.error.UserException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class ProtoSchemaTest {
    /** Each token has white space around it. */
    private static final List<String> TOKENS = List.of("""
            syntax = "proto2" ; import public 'other' ".proto" ; import "google/protobuf/struct.proto" ;
            option ( my . opt ) . x = { a : "}" b { c : [ 1 , -2 ] } } ;
            message M { option deprecated = true ; reserved 20 , 30 to 40 ; reserved "old" ; extensions 100 to max ;
              enum E { option allow_alias = true ; A = -1 [ deprecated = true ] ; B = 0x2 ; reserved -5 to -3 ; } ;
              required E message = 1 [ default = B , ( default ) = 1e+3 ] ;
              optional . a . E outer = 2 ; optional b . M self = 010 ;
              optional string s = 4 [ default = "\\101\\x42\\u00e9\\n//" ] ;
              oneof choice { sint64 n = 5 [ default = - 7 ] ; group G = 6 { optional float f = 1 [ default = .5 ] ; } }
              map < string , google . protobuf . Value > map = 7 ; }
            package a . b ; extend M { optional int32 x = 100 ; }
            service S { rpc Get ( stream M ) returns ( M ) { } }""".split("\\s+"));

    private static ProtoSchema parse(String text) {
        return new ProtoSchema("m.proto", text, _ -> "package a; import 'm.proto'; enum E { Z = 9; }");
    }

    @Test
    void spaceAndCommentsDoNotChangeTheResult() {
        List<String> gaps = List.of(" ", "\t", "\r\n", "\r", "\u00A0", "/* \" é \n **/", "// it's { \n");
        Random random = new Random(1);
        for (int round = 0; round < 30; round++) {
            ProtoMessage message = parse("\uFEFF" + TOKENS.stream()
                    .map(token -> token + gaps.get(random.nextInt(gaps.size())))
                    .collect(Collectors.joining())).require("a.b.M");
            assertThat(message.fields()
                    .stream()
                    .map(f -> f.name() + " " + f.number() + " " + f.kind() + " " + f.defaultBits() + f.oneof()))
                    .containsExactly("message 1 ENUM 2", "outer 2 ENUM 9", "self 8 MESSAGE 0", "s 4 STRING 0",
                            "n 5 SINT64 -7choice", "g 6 GROUP 0choice", "map 7 MESSAGE 0");
            assertThat(message.fields().get(2).message()).isSameAs(message);
            assertThat(message.fields().get(3).copyDefaultBytes())
                    .isEqualTo("ABé\n//".getBytes(StandardCharsets.UTF_8));
        }
    }

    @Test
    void aDamagedFileIsAnErrorWithItsPlace() {
        Random random = new Random(2);
        int refused = 0;
        for (int round = 0; round < 1000; round++) {
            List<String> tokens = new ArrayList<>(TOKENS);
            tokens.set(random.nextInt(tokens.size()), round % 2 == 0 ? TOKENS.get(random.nextInt(TOKENS.size()))
                    : Character.toString(random.nextInt(200)));
            String text = String.join(" ", tokens);
            try {
                parse(round % 5 == 0 ? text.substring(0, random.nextInt(text.length())) : text);
            } catch (UserException e) {
                assertThat(e).hasMessageContaining("' at line ");
                refused++;
            }
        }
        assertThat(refused).isGreaterThan(600);
    }

    @Test
    void saysWhatIsWrong() {
        Map.of("syntax = 'proto3';\nmessage M {\n  int32 a = 1\n}",
                "'m.proto' at line 4, column 1: Expected ';', but found '}'",
                "message M { int32 a = 1; }", "optional, required or repeated", "message M { optional X a = 1; }",
                "The type X is not defined",
                "message M { optional int32 a = 0; }", "a field number", "message M {} enum M { A = 0; }",
                "M is already defined",
                "edition = '2099';", "the edition 2023 or 2024",
                "edition = '2023'; message M { optional int32 a = 1; }", "Use features.field_presence",
                "edition = '2023'; message M { option features.field_presence = IMPLICIT; }", "a file or a field",
                "m\0e\0", "UTF-8", "message M {".repeat(10_000),
                "100 deep")
                .forEach((text, why) -> assertThatThrownBy(() -> parse(text)).isInstanceOf(UserException.class)
                        .hasMessageContaining(why));
    }
}
