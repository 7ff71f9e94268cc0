package io.millrace.sql.function.string;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.values.column.ByteText;
import io.millrace.values.column.StringColumnBuilder;
import io.millrace.values.column.StringInput;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class Utf8CaseTest {
    private static final List<String> CHARACTERS = IntStream.range(0, 0x20000)
            .filter(point -> Character.getType(point) != Character.SURROGATE)
            .mapToObj(Character::toString)
            .toList();

    @Test
    void changesEveryCharacterAsTheJdkDoes() {
        StringColumnBuilder texts = new StringColumnBuilder(CHARACTERS.size());
        CHARACTERS.forEach(character -> texts.append("aB" + character));
        for (Utf8Case wanted : Utf8Case.values()) {
            StringInput mapped = StringInput.of(wanted.apply(texts.build()));

            assertThat(IntStream.range(0, CHARACTERS.size())
                    .filter(row -> !mapped.string(row).equals(wanted.apply("aB" + CHARACTERS.get(row)))))
                    .isEmpty();
        }
    }

    @Test
    void knowsEveryOtherCaseOfAnAsciiLetter() {
        Pattern letter = Pattern.compile("[a-z]", Pattern.CASE_INSENSITIVE | Pattern.UNICODE_CASE);
        List<String> others = CHARACTERS.subList(0x80, CHARACTERS.size());

        assertThat(others.stream().filter(character -> {
            byte[] bytes = ByteText.encode(character);
            return AsciiCase.hasOtherCaseOfAscii(bytes, 0, bytes.length);
        })).isEqualTo(others.stream().filter(letter.asMatchPredicate()).toList()).hasSize(4);
    }
}
