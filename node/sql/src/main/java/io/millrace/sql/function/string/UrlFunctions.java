package io.millrace.sql.function.string;

import static io.millrace.sql.function.Takes.TEXT;
import static io.millrace.sql.function.Takes.takes;

import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.values.column.StringInput;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/** Parts of URLs, found without checking the whole for validity. */
public final class UrlFunctions implements FunctionFamily {
    private static final Pattern SCHEME = Pattern.compile("[A-Za-z][A-Za-z0-9+.-]*");
    private static final Pattern ADDRESS = Pattern.compile("[0-9.]+");
    private static final Pattern PORT = Pattern.compile("[0-9]{1,5}");
    private static final Pattern BETWEEN_PARAMETERS = Pattern.compile("[&#]");

    @Override
    public void register(FunctionRegistry.Registration r) {
        part(r, "protocol", UrlFunctions::protocol);
        r.add("domain", takes(TEXT), (a, c) -> new Resolved(StringType.STRING, (columns, n) -> {
            StringInput url = StringInput.of(columns[0]);
            return Kernels.joinedStrings(n, (row, out) -> domain(url.bytes(), url.start(row), url.end(row), out));
        }));
        part(r, "domainWithoutWWW", url -> SiteFunctions.withoutWww(domain(url)));
        part(r, "topLevelDomain", url -> {
            String domain = domain(url);
            int dot = domain.lastIndexOf('.');
            return dot < 0 || ADDRESS.matcher(domain).matches() ? "" : domain.substring(dot + 1);
        });
        part(r, "path", url -> beforeAny(pathFull(url), "?#"));
        part(r, "pathFull", UrlFunctions::pathFull);
        part(r, "queryString", url -> {
            int question = url.indexOf('?');
            return question < 0 ? "" : beforeAny(url.substring(question + 1), "#");
        });
        part(r, "fragment", url -> url.indexOf('#') < 0 ? "" : url.substring(url.indexOf('#') + 1));
        part(r, "queryStringAndFragment", url -> {
            int at = firstOf(url, "?#");
            return at < 0 ? "" : url.charAt(at) == '?' ? url.substring(at + 1) : url.substring(at);
        });
        part(r, "cutQueryString", url -> {
            int question = url.indexOf('?');
            int hash = url.indexOf('#');
            return question < 0 ? url
                    : hash > question ? url.substring(0, question) + url.substring(hash)
                            : url.substring(0,
                                    question);
        });
        part(r, "cutFragment", url -> beforeAny(url, "#"));
        part(r, "cutQueryStringAndFragment", url -> beforeAny(url, "?#"));
        part(r, "netloc", UrlFunctions::authority);
        r.add("port", (a, c) -> Kernels.measureString("port", a, NumberType.UINT16, (b, from, end) -> {
            String authority = authority(SearchFunctions.latin1(b, from, end));
            String port = authority.substring(authority.lastIndexOf(':') + 1);
            return authority.contains(":") && PORT.matcher(port).matches() && Integer.parseInt(port) < 65536
                    ? Integer.parseInt(port)
                    : 0;
        }));
        TextEditFunctions.map(r, "decodeURLComponent", (b, from, end, out) -> decode(b, from, end, out, false));
        TextEditFunctions.map(r, "decodeURLFormComponent", (b, from, end, out) -> decode(b, from, end, out, true));
        TextEditFunctions.map(r, "encodeURLComponent", UrlFunctions::encode);
        r.add("extractURLParameter", takes(TEXT, TEXT), (a, c) -> new Resolved(StringType.STRING, (columns, n) -> {
            StringInput url = StringInput.of(columns[0]);
            StringInput name = StringInput.of(columns[1]);
            return Kernels.strings(n, (row, out) -> {
                SearchFunctions.put(out, parameter(url.latin1(row), name.latin1(row)));
            });
        }));
        list(r, "extractURLParameters", parameter -> parameter);
        list(r, "extractURLParameterNames", parameter -> beforeAny(parameter, "="));
    }

    static void part(FunctionRegistry.Registration r, String name, UnaryOperator<String> part) {
        TextEditFunctions.map(r, name,
                (b, from, end, out) -> SearchFunctions.put(out, part.apply(SearchFunctions.latin1(b, from, end))));
    }

    private static void list(FunctionRegistry.Registration r, String name, UnaryOperator<String> part) {
        r.add(name, takes(TEXT), (a, c) -> SplitFunctions.pieces(0, (url, row, out) -> {
            for (String parameter : parameters(url.latin1(row))) {
                out.append(part.apply(parameter).getBytes(StandardCharsets.ISO_8859_1));
            }
        }));
    }

    /** The value after the first {@code name=} that follows one of {@code ?&#}, in the query or in the fragment. */
    private static String parameter(String url, String name) {
        String wanted = name + "=";
        for (int at = firstOf(url, "?#"); at >= 0 && at < url.length(); at++) {
            if ("?&#".indexOf(url.charAt(at)) >= 0 && url.startsWith(wanted, at + 1)) {
                return beforeAny(url.substring(at + 1 + wanted.length()), "&#");
            }
        }
        return "";
    }

    /** As in ClickHouse, a name begins after the last question mark before it, and the last parameter counts only with a value. */
    private static List<String> parameters(String url) {
        int at = firstOf(url, "?#");
        String[] pieces = at < 0 ? new String[0] : BETWEEN_PARAMETERS.split(url.substring(at + 1), -1);
        List<String> parameters = new ArrayList<>();
        for (int i = 0; i < pieces.length; i++) {
            if (i + 1 < pieces.length || pieces[i].contains("=")) {
                parameters.add(pieces[i].substring(beforeAny(pieces[i], "=").lastIndexOf('?') + 1));
            }
        }
        return parameters;
    }

    private static int firstOf(String text, String any) {
        for (int i = 0; i < text.length(); i++) {
            if (any.indexOf(text.charAt(i)) >= 0) {
                return i;
            }
        }
        return -1;
    }

    static String beforeAny(String text, String any) {
        int at = firstOf(text, any);
        return at < 0 ? text : text.substring(0, at);
    }

    private static String protocol(String url) {
        int colon = url.indexOf("://");
        return colon > 0 && SCHEME.matcher(url).region(0, colon).matches() ? url.substring(0, colon) : "";
    }

    private static String authority(String url) {
        int from = url.indexOf("://") + 3;
        return from < 3 ? "" : beforeAny(url.substring(from), "/?#");
    }

    /** The host: what stands before port and path and behind a user's name. */
    private static void domain(byte[] b, int from, int end, ByteSink out) {
        int scheme = TextSearch.until(b, from, end, (byte) ':');
        while (scheme < end && !(end - scheme > 2 && b[scheme + 1] == '/' && b[scheme + 2] == '/')) {
            scheme = TextSearch.until(b, scheme + 1, end, (byte) ':');
        }
        int start = scheme < end ? scheme + "://".length()
                : end - from >= 2 && b[from] == '/' && b[from + 1] == '/' ? from + 2 : from;
        int colon = -1;
        boolean hasUser = false;
        boolean hasDot = false;
        int at = start;
        for (; at < end && b[at] != '/' && b[at] != '?' && b[at] != '#'; at++) {
            if (b[at] == '@' && !hasUser) {
                if (colon >= 0) {
                    return; // a password, which ClickHouse's domain does not look behind
                }
                hasUser = true;
                start = at + 1;
            } else if (colon < 0) {
                colon = b[at] == ':' ? at : -1;
                hasDot |= b[at] == '.';
            }
        }
        int length = (colon < 0 ? at : colon) - start;
        if (hasDot && !(length == 1 && b[start] == '.')) {
            out.put(b, start, length);
        }
    }

    static String domain(String url) {
        ByteSink host = new ByteSink(url.length());
        domain(url.getBytes(StandardCharsets.ISO_8859_1), 0, url.length(), host);
        return SearchFunctions.latin1(host.array(), 0, host.length());
    }

    private static String pathFull(String url) {
        int start = url.indexOf("://");
        if (start < 0) {
            return "";
        }
        int slash = url.indexOf('/', start + 3);
        return slash < 0 ? "" : url.substring(slash);
    }

    private static void decode(byte[] b, int from, int end, ByteSink out, boolean form) {
        for (int i = from; i < end; i++) {
            int high = b[i] == '%' && i + 2 < end ? Character.digit(b[i + 1], 16) : -1;
            int low = high >= 0 ? Character.digit(b[i + 2], 16) : -1;
            if (low >= 0) {
                out.put(high << 4 | low);
                i += 2;
            } else {
                out.put(form && b[i] == '+' ? ' ' : b[i]);
            }
        }
    }

    private static void encode(byte[] b, int from, int end, ByteSink out) {
        for (int i = from; i < end; i++) {
            boolean plain = b[i] >= 'a' && b[i] <= 'z' || b[i] >= 'A' && b[i] <= 'Z' || b[i] >= '0' && b[i] <= '9'
                    || b[i] == '-'
                    || b[i] == '_' || b[i] == '.' || b[i] == '~';
            if (plain) {
                out.put(b[i]);
            } else {
                out.put('%');
                out.put("0123456789ABCDEF".charAt(b[i] >> 4 & 15));
                out.put("0123456789ABCDEF".charAt(b[i] & 15));
            }
        }
    }
}
