package io.millrace.sql.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.values.text.FormatSetting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class SettingsPageTest {
    private static final Path PAGE = Path.of(System.getProperty("basedir", "."), "../../docs/reference/settings.md");
    private static final String MARK = "<!-- SettingsPageTest writes the rest of this page. -->\n";

    @Test
    void thePageListsAllHonouredSettings() throws IOException {
        String page = Files.readString(PAGE).replace("\r", "");
        assertThat(page).contains(MARK);
        String current = page.substring(0, page.indexOf(MARK)) + MARK + table("Settings of queries", false)
                + table("Settings of formats", true);
        if (Boolean.getBoolean("docs.write")) {
            Files.writeString(PAGE, current);
        } else {
            assertThat(page).withFailMessage(
                    "docs/reference/settings.md is out of date. Write it with: mvn -Pquick -pl node/sql -am test "
                            + "-Dtest=SettingsPageTest -Dsurefire.failIfNoSpecifiedTests=false -Ddocs.write=true")
                    .isEqualTo(current);
        }
    }

    private static String table(String title, boolean isOfFormats) {
        return "\n### " + title + "\n\n| Setting | Type | Default | Meaning |\n|---|---|---|---|\n"
                + KnownSettings.get()
                        .all()
                        .stream()
                        .filter(setting -> setting.effect() == KnownSetting.Effect.HONOURED
                                && (FormatSetting.byName(setting.name()) != null) == isOfFormats)
                        .map(setting -> "| `" + setting.name() + "` | " + type(setting.type()) + " | "
                                + code(setting.defaultText()) + " | " + setting.description() + " |\n")
                        .collect(Collectors.joining());
    }

    private static String type(SettingType type) {
        return type instanceof SettingType.OneOf(List<String> words)
                ? words.stream().map(SettingsPageTest::code).collect(Collectors.joining(", "))
                : type.text();
    }

    private static String code(String text) {
        return text.isEmpty() ? "empty" : "`" + text.replace("\t", "\\t").replace("\n", "\\n") + "`";
    }
}
