package io.millrace.formats.spreadsheet;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** @param settings by name; an empty text and {@code auto} mean that nothing was said */
record LoadOptions(Map<String, String> settings) {
    LoadOptions {
        settings = Map.copyOf(settings);
    }

    Optional<String> given(LoadOption option) {
        return Optional.ofNullable(settings.get(option.settingName()))
                .filter(value -> !value.isEmpty() && !value.equals("auto"));
    }

    boolean is(LoadOption option, String value) {
        return value.equals(settings.get(option.settingName()));
    }

    /** Of an option whose value is a list with commas. */
    List<String> list(LoadOption option) {
        return given(option).stream().flatMap(text -> Stream.of(text.split(",", -1))).map(String::strip).toList();
    }
}
