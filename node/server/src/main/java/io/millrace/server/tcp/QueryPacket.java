package io.millrace.server.tcp;

import io.millrace.sql.settings.KnownSettings;
import io.millrace.sql.settings.SettingType;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.ValueText;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;

/**
 * A statement as a client sends it.
 *
 * @param settings not checked yet
 * @param isCompressed whether blocks travel in compressed frames, in both directions
 */
record QueryPacket(String queryId, Sender sender, Map<String, String> settings, boolean isCompressed, byte[] text,
        Map<String, String> parameters) {
    private static final int MAX_ENTRIES = 100_000;
    private static final int NO_CLIENT_INFO = 0;
    private static final int TCP_INTERFACE = 1;
    private static final int COMPLETE_STAGE = 2;
    /** A server may ignore an unknown setting that has neither of these flags. */
    private static final int IMPORTANT_OR_CUSTOM = 0b11;

    /** What the client says of itself. The program may differ from query to query, and may be empty. */
    record Sender(String osUser, String hostName, String program, String quotaKey) {}

    /** Reads what follows the packet's kind. */
    static QueryPacket read(PacketInput in, int revision) {
        String queryId = in.readName();
        Sender sender = in.readByte() == NO_CLIENT_INFO ? new Sender("", "", "", "") : readClientInfo(in, revision);
        Map<String, String> settings = readEntries(in,
                name -> revision >= Revisions.SETTINGS_AS_TEXT ? textSetting(name, in)
                        : Optional.of(binarySetting(name, in)));
        // The client formats the rows itself, also in ways that this server cannot.
        settings.keySet().removeIf(name -> name.startsWith("output_format_pretty_"));
        if (revision >= Revisions.SERVER_SECRET) {
            in.readName();
        }
        if (in.readNumber() != COMPLETE_STAGE) {
            throw fromServer();
        }
        boolean isCompressed = in.readNumber() != 0;
        byte[] text = in.readBytes();
        Map<String, String> parameters = revision >= Revisions.PARAMETERS
                ? readEntries(in, name -> Optional.of(parameter(name, in)))
                : Map.of();
        return new QueryPacket(queryId.isEmpty() ? UUID.randomUUID().toString() : queryId, sender, settings,
                isCompressed, text, parameters);
    }

    private static Sender readClientInfo(PacketInput in, int revision) {
        in.readName(); // initial user
        in.readName(); // initial query id
        in.readName(); // initial address
        if (revision >= Revisions.START_TIME) {
            in.skip(Long.BYTES);
        }
        if (in.readByte() != TCP_INTERFACE) {
            throw fromServer();
        }
        String osUser = in.readName();
        String hostName = in.readName();
        String program = in.readName();
        in.readNumber(); // major version
        in.readNumber(); // minor version
        in.readNumber(); // revision
        String quotaKey = in.readName();
        if (revision >= Revisions.DISTRIBUTED_DEPTH) {
            in.readNumber();
        }
        if (revision >= Revisions.VERSION_PATCH) {
            in.readNumber();
        }
        if (revision >= Revisions.TRACE_CONTEXT && in.readByte() != 0) {
            in.skip(3 * Long.BYTES); // trace id and span id
            in.readName(); // state
            in.skip(1); // flags
        }
        if (revision >= Revisions.PARALLEL_REPLICAS) {
            in.readNumber(); // whether it is one of them
            in.readNumber(); // their count
            in.readNumber(); // its number
        }
        return new Sender(osUser, hostName, program, quotaKey);
    }

    private static UserException fromServer() {
        return new UserException(ErrorCode.NOT_IMPLEMENTED,
                "A part of a ClickHouse server's distributed query is not supported");
    }

    /** Names with values, up to an empty name. */
    private static Map<String, String> readEntries(PacketInput in, Function<String, Optional<String>> readValue) {
        Map<String, String> entries = new HashMap<>();
        for (int i = 0; i <= MAX_ENTRIES; i++) {
            String name = Allowance.leaving(String::length, in::readName);
            if (name.isEmpty()) {
                return entries;
            }
            readValue.apply(name).ifPresent(value -> entries.put(name, value));
        }
        throw new UserException(ErrorCode.INCORRECT_DATA,
                "The query has more than " + MAX_ENTRIES + " settings or parameters");
    }

    private static Optional<String> textSetting(String name, PacketInput in) {
        boolean isNeeded = (in.readNumber() & IMPORTANT_OR_CUSTOM) != 0;
        String value = in.readText();
        return isNeeded || KnownSettings.get().isKnown(name) ? Optional.of(value) : Optional.empty();
    }

    /** Old clients send whole numbers as varints, so the setting's type must be known. */
    private static String binarySetting(String name, PacketInput in) {
        return switch (KnownSettings.get().find(name).type()) {
            case SettingType.Whole whole when whole.min().signum() < 0 -> {
                long zigzag = in.readNumber();
                yield Long.toString((zigzag >>> 1) ^ -(zigzag & 1));
            }
            case SettingType.Whole _,SettingType.Bool _,SettingType.Auto _ -> Long.toUnsignedString(in.readNumber());
            case SettingType.Real real ->
                real.text().equals("Seconds") ? Long.toUnsignedString(in.readNumber()) : in.readText();
            case SettingType.Text _,SettingType.Letter _,SettingType.Zone _,SettingType.OneOf _ -> in.readText();
        };
    }

    /** The text that HTTP has in {@code param_NAME}, sent as a string literal. */
    private static String parameter(String name, PacketInput in) {
        in.readNumber(); // flags
        byte[] quoted = in.readBytes();
        if (quoted.length < 2 || quoted[0] != '\'' || quoted[quoted.length - 1] != '\'') {
            throw new UserException(ErrorCode.BAD_QUERY_PARAMETER,
                    "The value of parameter " + name + " is not in single quotes");
        }
        return new String(ValueText.unescaped(Arrays.copyOfRange(quoted, 1, quoted.length - 1)),
                StandardCharsets.UTF_8);
    }
}
