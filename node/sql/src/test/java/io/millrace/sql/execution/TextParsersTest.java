package io.millrace.sql.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The small parsers inside functions, on drawn texts. */
class TextParsersTest {
    private static final List<String> PIECES = List.of("1", "0.5", "e9", " ", "h", "KiB", "$", ".a", "[", "]", "[*]",
            " to ", ",", "\"", "''", "http://", "/", "?", "a=", "&", "#", ";", "@", ":", "yy", "S", "é", "\\xFF",
            "\\0");

    @ParameterizedTest
    @ValueSource(strings = {"parseTimeDelta('%s')", "parseReadableSize('%s')", "JSON_QUERY('[{\"a\":[1]}]', '$%s')",
        "formatDateTimeInJodaSyntax(now64(), '%s')",
        "'%s' AS s, URLHierarchy(s), cutURLParameter(s, 'a'), domainRFC(s), firstSignificantSubdomain(s), ngrams(s, 2)",
        "'%s' AS s, decodeXMLComponent(s), tryBase58Decode(s), tryBase64URLDecode(s), geohashDecode(s), overlayUTF8(s, s, -2)"})
    void answersOrRefusesAnyText(String calls) {
        Random random = new Random(calls.hashCode());
        for (int i = 0; i < 60; i++) {
            String query = "SELECT " + calls.replace("%s",
                    random.ints(random.nextInt(7), 0, PIECES.size())
                            .mapToObj(PIECES::get)
                            .collect(Collectors.joining()));
            try {
                assertThat(Blocks.of(query).rowCount()).isOne();
            } catch (UserException e) {
                assertThat(e.code()).as(query)
                        .isIn(ErrorCode.BAD_ARGUMENTS, ErrorCode.CANNOT_PARSE_NUMBER, ErrorCode.CANNOT_PARSE_TEXT,
                                ErrorCode.NOT_IMPLEMENTED);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"base32Decode(base32Encode(s))", "base58Decode(base58Encode(s))",
        "base64URLDecode(base64URLEncode(s))", "unbin(bin(s))", "decodeXMLComponent(encodeXMLComponent(s))"})
    void decodesWhatItEncoded(String roundTrip) {
        assertThat(Blocks.text(Blocks.of(
                "WITH repeat('\\0', number % 3) || substring(SHA256(toString(number)), 1, number % 32) AS s SELECT countIf(s = "
                        + roundTrip + ") FROM numbers(500)")))
                .containsExactly("500");
    }
}
