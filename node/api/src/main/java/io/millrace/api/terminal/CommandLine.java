package io.millrace.api.terminal;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A command line that {@link OptionParser} has read.
 *
 * @param options in the order in which they were given
 * @param words   the arguments that are neither an option nor its value
 */
public record CommandLine(List<Option> options, List<String> words) {
    /** An option by its long name, without the dashes. */
    public record Option(String name, Optional<String> value) {
        /** The value, or the empty text if there is none. */
        public String text() {
            return value.orElse("");
        }

        /** Without the value, which may be a password. */
        @Override
        public String toString() {
            return "--" + name;
        }
    }

    public CommandLine {
        options = List.copyOf(options);
        words = List.copyOf(words);
    }

    public boolean has(String name) {
        return !all(name).isEmpty();
    }

    /** The option's last value. */
    public @Nullable String text(String name) {
        List<String> all = all(name);
        return all.isEmpty() ? null : all.getLast();
    }

    public String text(String name, String absent) {
        String value = text(name);
        return value == null ? absent : value;
    }

    /** All values of an option that may be repeated. */
    public List<String> all(String name) {
        return options.stream().filter(option -> option.name().equals(name)).map(Option::text).toList();
    }

    public String required(String name) {
        String value = text(name);
        if (value == null) {
            throw new UsageException("--" + name + " is required");
        }
        return value;
    }

    /**
     * Refuses options that would have no effect, rather than ignoring them.
     *
     * @param reason
     *            why, and what to do, as the end of a sentence that begins with the option
     */
    public void demandAbsent(String reason, String... names) {
        for (String name : names) {
            if (has(name)) {
                throw new UsageException("--" + name + " " + reason);
            }
        }
    }

    /** A whole number; {@code _} and {@code ,} between digits, and the suffixes k and m for thousand and million, are understood. */
    public long number(String name, long absent, long least, long most) {
        String value = text(name);
        if (value == null) {
            return absent;
        }
        String digits = value.replace("_", "").replace(",", "");
        long factor = 1;
        if (digits.endsWith("k") || digits.endsWith("K")) {
            factor = 1_000;
        } else if (digits.endsWith("m") || digits.endsWith("M")) {
            factor = 1_000_000;
        }
        long number;
        try {
            number = Math.multiplyExact(Long.parseLong(factor == 1 ? digits : digits.substring(0, digits.length() - 1)),
                    factor);
        } catch (NumberFormatException | ArithmeticException malformed) {
            throw new UsageException("--" + name + " must be a whole number, not '" + value + "'");
        }
        if (number < least || number > most) {
            throw new UsageException("--" + name + " must be from " + least + " to " + most + ", not " + number);
        }
        return number;
    }

    public int integer(String name, int absent, int least, int most) {
        return (int) number(name, absent, least, most);
    }

    public @Nullable Path path(String name) {
        String value = text(name);
        if (value == null) {
            return null;
        }
        try {
            return Path.of(value).toAbsolutePath().normalize();
        } catch (InvalidPathException malformed) {
            throw new UsageException("--" + name + " is not a path: " + malformed.getMessage());
        }
    }
}
