package io.millrace.database.table.dictionary;

import io.millrace.database.table.definition.ServerDefaults;
import io.millrace.sql.access.Need;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.DictionaryClauses;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.table.BlockStream;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** SOURCE(HTTP): the answer to a GET. */
record DictionaryUrl(DictionaryDefinition meaning, ServerDefaults server) implements DictionarySource {
    private static final Pattern HEADER_NAME = Pattern.compile("[\\w!#$%&'*+.^`|~-]+");
    private static final Pattern HEADER_VALUE = Pattern.compile("[\\t\\x20-\\x7e]*");
    /** Java's HTTP client would silently drop these headers. */
    private static final Pattern OWN_HEADER = Pattern
            .compile("(?i)host|connection|keep-alive|origin|trailer|upgrade|via"
                    + "|content-length|(content-)?transfer-encoding|access-control-request-.*|sec-.*");

    @Override
    public void check() {
        meaning.requireOptions(clause(), "Source", Set.of("URL", "FORMAT")::contains,
                Set.of("CREDENTIALS", "HEADERS")::contains);
        DecodedRows.check(meaning, "URL");
        headers();
    }

    @Override
    public Optional<Need> need() {
        return Optional.of(Need.source(Privilege.READ, Privilege.URL));
    }

    @Override
    public String text() {
        return Download.shown(url());
    }

    @Override
    public Optional<Object> version(Reading reading) {
        return Optional.empty();
    }

    @Override
    public BlockStream open(Reading reading) {
        SettingValues settings = reading.context().settings();
        Download download = new Download(server.allowedHosts().get(),
                new Download.Limits(settings.get(QuerySettings.HTTP_CONNECTION_TIMEOUT),
                        settings.get(QuerySettings.HTTP_RECEIVE_TIMEOUT), Download.Limits.WHOLE_TIME,
                        settings.get(QuerySettings.MAX_HTTP_GET_REDIRECTS), Download.Limits.BODY_BYTES),
                reading.storage().ticker());
        return DecodedRows.of(meaning, server.formats(), reading.context(), () -> download.open(url(), headers()),
                e -> new UserException(
                        e instanceof SocketTimeoutException ? ErrorCode.SOCKET_TIMEOUT : ErrorCode.NETWORK_ERROR,
                        "The URL cannot be read: " + e.getClass().getSimpleName() + ": " + e.getMessage(), e));
    }

    private URI url() {
        return Download.parse(clause().option("URL").orElseThrow())
                .orElseThrow(() -> meaning.error(ErrorCode.BAD_ARGUMENTS,
                        "The URL must be a valid one that starts with http:// or https://"));
    }

    /** The headers, including the one with the user and the password. Messages never show a value. */
    private List<Map.Entry<String, String>> headers() {
        List<Map.Entry<String, String>> headers = new ArrayList<>();
        Optional<String> login = Optional.ofNullable(url().getUserInfo())
                .map(text -> text.contains(":") ? text : text + ":");
        for (DictionaryClauses.Clause part : clause().parts()) {
            if (part.name().equals("HEADERS")) {
                meaning.requireOptions(part, "HEADERS", _ -> false, "HEADER"::equals);
                part.parts().stream().map(this::header).forEach(headers::add);
            } else {
                meaning.requireOptions(part, "CREDENTIALS", Set.of("USER", "PASSWORD")::contains, _ -> false);
                if (part.option("USER").isPresent()) {
                    login = part.option("USER").map(user -> user + ":" + part.option("PASSWORD").orElse(""));
                }
            }
        }
        login.ifPresent(text -> headers.add(Map.entry("Authorization",
                "Basic " + Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8)))));
        return headers;
    }

    private Map.Entry<String, String> header(DictionaryClauses.Clause header) {
        meaning.requireOptions(header, "HEADER", Set.of("NAME", "VALUE")::contains, _ -> false);
        String name = header.option("NAME").orElse("");
        String value = header.option("VALUE").orElse("");
        if (!HEADER_NAME.matcher(name).matches() || !HEADER_VALUE.matcher(value).matches()) {
            throw meaning.error(ErrorCode.BAD_ARGUMENTS,
                    "A HEADER needs a NAME that is one word, and a VALUE of printable ASCII characters");
        }
        if (OWN_HEADER.matcher(name).matches()) {
            throw meaning.unsupported("The header " + name);
        }
        return Map.entry(name, value);
    }

    private DictionaryClauses.Clause clause() {
        return meaning.clauses().source();
    }
}
