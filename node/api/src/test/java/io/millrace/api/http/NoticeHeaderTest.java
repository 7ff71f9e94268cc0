package io.millrace.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class NoticeHeaderTest {
    @Test
    void anyNameBecomesPrintableAsciiAndComesBack() {
        String value = NoticeHeader.encode("Table `é 100%`\r\nSet-Cookie: \033[2J😀");
        assertThat(value).isEqualTo("Table `%C3%A9 100%25`%0D%0ASet-Cookie: %1B[2J%F0%9F%98%80");
        assertThat(NoticeHeader.decode(value)).isEqualTo("Table `é 100%`??Set-Cookie: ?[2J😀");
    }

    @Test
    void aLongNoticeIsCutBetweenCharacters() {
        String value = NoticeHeader.encode("語".repeat(1000));
        assertThat(value.length()).isLessThanOrEqualTo(NoticeHeader.MAX_LENGTH);
        assertThat(NoticeHeader.decode(value)).matches("語+\\.\\.\\.");
    }

    @Test
    void aPercentSignThatBeginsNoEscapeStays() {
        assertThat(NoticeHeader.decode("5% of %zz %4")).isEqualTo("5% of %zz %4");
    }
}
