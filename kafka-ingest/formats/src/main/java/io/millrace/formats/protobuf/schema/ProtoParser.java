package io.millrace.formats.protobuf.schema;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;

/** Parses one file. Services, extensions and options that do not change the bytes are skipped. Owned by one thread. */
final class ProtoParser {
    private static final int MAX_DEPTH = 100;
    private static final int MAX_NAME_CHARS = 2000;
    private static final int MAX_FIELD_NUMBER = (1 << 29) - 1;

    /** @param messages those at the top level */
    record Parsed(String packageName, List<String> imports, List<ProtoMessage> messages) {}

    private enum Syntax {
        PROTO2, PROTO3, EDITION_2023, EDITION_2024
    }

    private final ProtoLexer lexer;
    private final ProtoNames names;
    private final Map<String, ProtoToken> fileOptions;
    private ProtoToken token;
    private Syntax syntax = Syntax.PROTO2;
    private int depth;

    private ProtoParser(String file, String text, ProtoNames names, Map<String, ProtoToken> fileOptions) {
        this.fileOptions = fileOptions;
        this.lexer = new ProtoLexer(file, text);
        this.names = names;
        this.token = lexer.next();
    }

    /** Adds the file's types to {@code names}. */
    static Parsed parse(String file, String text, ProtoNames names) {
        // The package and the options also apply to the types above their lines, so a first pass finds them.
        Map<String, ProtoToken> options = new HashMap<>();
        String scope = new ProtoParser(file, text, new ProtoNames(), options).file("").packageName();
        return new ProtoParser(file, text, names, options).file(scope);
    }

    private Parsed file(String scope) {
        String packageName = "";
        List<String> imports = new ArrayList<>();
        List<ProtoMessage> messages = new ArrayList<>();
        syntax();
        while (!token.is("")) {
            if (accept("package")) {
                packageName = dottedName();
                expect(";");
            } else if (accept("import")) {
                boolean isForOptions = token.is("option");
                if (isForOptions || token.is("public") || token.is("weak")) {
                    take();
                }
                if (!token.isString()) {
                    throw token.expected("a file name in quotes");
                }
                String path = take().decoded();
                if (!isForOptions) {
                    imports.add(path);
                }
                expect(";");
            } else if (accept("option")) {
                option(fileOptions);
                expect(";");
            } else if (accept("service")) {
                name();
                skipBlock();
            } else if (!declaration(scope, messages)) {
                throw token.expected("message, enum, import, package or option");
            }
        }
        return new Parsed(packageName, imports, messages);
    }

    private void syntax() {
        if (accept("edition")) {
            syntax = version(Map.of("2023", Syntax.EDITION_2023, "2024", Syntax.EDITION_2024),
                    "the edition 2023 or 2024");
        } else if (accept("syntax")) {
            syntax = version(Map.of("proto2", Syntax.PROTO2, "proto3", Syntax.PROTO3), "proto2 or proto3");
        }
    }

    private Syntax version(Map<String, Syntax> known, String expected) {
        expect("=");
        Syntax named = known.get(token.text());
        if (named == null) {
            throw token.expected(expected);
        }
        take();
        expect(";");
        return named;
    }

    private boolean isEdition() {
        return syntax == Syntax.EDITION_2023 || syntax == Syntax.EDITION_2024;
    }

    private ProtoFeatures features(Map<String, ProtoToken> fieldOptions) {
        return switch (syntax) {
            case PROTO2 -> ProtoFeatures.PROTO2;
            case PROTO3 -> ProtoFeatures.PROTO3;
            case EDITION_2023, EDITION_2024 -> ProtoFeatures.EDITIONS.with(fileOptions).with(fieldOptions);
        };
    }

    /** Reads what may stand both in a file and in a message; false if something else is next. */
    private boolean declaration(String scope, List<ProtoMessage> messages) {
        if (syntax == Syntax.EDITION_2024 && (accept("export") || accept("local")) && !token.is("message")
                && !token.is("enum")) {
            throw token.expected("message or enum");
        }
        if (accept("message")) {
            messages.add(body(newMessage(scope, name())));
        } else if (accept("enum")) {
            enumeration(scope);
        } else if (accept("extend")) {
            dottedName();
            skipBlock();
        } else {
            return optionStatement();
        }
        return true;
    }

    private ProtoMessage newMessage(String scope, String name) {
        if (scope.length() + name.length() > MAX_NAME_CHARS) {
            throw token.error("The full name of the message is too long");
        }
        return names.addMessage(ProtoNames.join(scope, name), token);
    }

    private ProtoMessage body(ProtoMessage message) {
        if (++depth > MAX_DEPTH) {
            throw token.error("Messages are nested more than " + MAX_DEPTH + " deep");
        }
        expect("{");
        while (!accept("}")) {
            if (accept("oneof")) {
                String oneof = name();
                expect("{");
                while (!accept("}")) {
                    if (!optionStatement()) {
                        field(message, oneof);
                    }
                }
            } else if (accept("reserved") || accept("extensions")) {
                skipRanges();
            } else if (!declaration(message.fullName(), message.nested)) {
                field(message, "");
            }
        }
        depth--;
        return message;
    }

    private void field(ProtoMessage owner, String oneof) {
        ProtoToken start = token;
        boolean hasLabel = accept("optional") || accept("required") || accept("repeated");
        String type = dottedName();
        ProtoMessage entry = type.equals("map") && accept("<") ? mapEntry(owner) : null;
        String name = name();
        expect("=");
        ProtoToken numberToken = signed();
        int number = (int) numberToken.integer(ProtoKind.INT32);
        if (number < 1 || number > MAX_FIELD_NUMBER) {
            throw numberToken.expected("a field number from 1 to " + MAX_FIELD_NUMBER);
        }
        if (syntax == Syntax.PROTO2 && !hasLabel && entry == null && oneof.isEmpty()) {
            throw start.expected("optional, required or repeated (the file does not say syntax = \"proto3\")");
        }
        if (isEdition() && hasLabel && !start.is("repeated")) {
            throw start.error("Editions have no label " + start.text() + ". Use features.field_presence");
        }
        boolean isGroup = type.equals("group") && syntax == Syntax.PROTO2;
        ProtoField field = new ProtoField(owner, start, type, isGroup ? name.toLowerCase(Locale.ROOT) : name, number);
        Map<String, ProtoToken> options = options();
        ProtoFeatures features = features(options);
        field.isRepeated = start.is("repeated") || entry != null;
        field.isRequired = start.is("required")
                || features.presence() == ProtoFeatures.Presence.LEGACY_REQUIRED && !field.isRepeated;
        field.hasPresence = hasLabel || !oneof.isEmpty() || features.presence() != ProtoFeatures.Presence.IMPLICIT;
        field.isDelimited = features.isDelimited();
        field.oneof = oneof;
        field.message = entry;
        ProtoToken packed = options.get("packed");
        field.isPacked = packed == null ? features.isPacked() : packed.is("true");
        field.defaultValue = options.get("default");
        if (syntax == Syntax.PROTO3 && field.defaultValue != null) {
            throw start.error("A field of proto3 cannot have a default");
        }
        owner.fields.add(field);
        if (isGroup) {
            field.kind = ProtoKind.GROUP;
            field.message = body(newMessage(owner.fullName(), name));
            owner.nested.add(field.message());
        } else {
            expect(";");
        }
    }

    private ProtoMessage mapEntry(ProtoMessage owner) {
        ProtoToken start = token;
        String key = dottedName();
        expect(",");
        String value = dottedName();
        expect(">");
        ProtoMessage entry = newMessage(owner.fullName(), token.text() + "[]");
        entry.fields.add(new ProtoField(entry, start, key, "key", 1));
        entry.fields.add(new ProtoField(entry, start, value, "value", 2));
        entry.fields.forEach(field -> field.hasPresence = true);
        return entry;
    }

    private void enumeration(String scope) {
        ProtoToken start = token;
        String name = name();
        Map<String, Integer> values = new LinkedHashMap<>();
        expect("{");
        while (!accept("}")) {
            ProtoToken first = token;
            if (optionStatement()) {
                continue;
            }
            String value = name();
            if (value.equals("reserved") && !token.is("=")) {
                skipRanges();
                continue;
            }
            expect("=");
            if (values.put(value, (int) signed().integer(ProtoKind.ENUM)) != null) {
                throw first.error(value + " is already defined");
            }
            options();
            expect(";");
        }
        if (values.isEmpty()) {
            throw start.error("The enum " + name + " has no values");
        }
        names.addEnum(ProtoNames.join(scope, name), values, start);
    }

    private void skipRanges() {
        do {
            signed();
            if (accept("to")) {
                signed();
            }
        } while (accept(","));
        options();
        expect(";");
    }

    /** Skips an option or an empty statement; false if something else is next. */
    private boolean optionStatement() {
        if (!accept("option")) {
            return accept(";");
        }
        Map<String, ProtoToken> options = new HashMap<>();
        option(options);
        if (isEdition()) {
            ProtoFeatures.requireNone(options);
        }
        expect(";");
        return true;
    }

    private Map<String, ProtoToken> options() {
        Map<String, ProtoToken> options = new HashMap<>();
        if (accept("[")) {
            do {
                option(options);
            } while (accept(","));
            expect("]");
        }
        return options;
    }

    /** The name of a custom option keeps its parentheses, so that it cannot be taken for a built-in one. */
    private void option(Map<String, ProtoToken> options) {
        StringJoiner name = new StringJoiner(".");
        do {
            if (accept("(")) {
                name.add("(" + dottedName() + ")");
                expect(")");
            } else {
                name.add(name());
            }
        } while (accept("."));
        expect("=");
        if (!token.is("{")) {
            options.put(name.toString(), signed());
        } else if (isEdition() && name.toString().equals("features")) {
            featureBlock(options);
        } else {
            skipBlock();
        }
    }

    /** {@code { field_presence: IMPLICIT, [pb.java] { … } }} */
    private void featureBlock(Map<String, ProtoToken> options) {
        expect("{");
        while (!accept("}")) {
            if (accept("[")) {
                dottedName();
                expect("]");
                accept(":");
                skipBlock();
            } else if (!accept(",") && !accept(";")) {
                String feature = name();
                expect(":");
                options.put("features." + feature, take());
            }
        }
    }

    private void skipBlock() {
        expect("{");
        for (int open = 1; open > 0; take()) {
            if (token.is("")) {
                throw token.expected("'}'");
            }
            open += token.is("{") ? 1 : token.is("}") ? -1 : 0;
        }
    }

    private ProtoToken signed() {
        ProtoToken first = take();
        return first.is("-") || first.is("+") ? first.withText(first.text() + take().text()) : first;
    }

    private String dottedName() {
        StringBuilder text = new StringBuilder(accept(".") ? "." : "").append(name());
        while (accept(".")) {
            text.append('.').append(name());
        }
        if (text.length() > MAX_NAME_CHARS) {
            throw token.error("The name is too long");
        }
        return text.toString();
    }

    private String name() {
        if (!token.isName()) {
            throw token.expected("a name");
        }
        return take().text();
    }

    private void expect(String word) {
        if (!accept(word)) {
            throw token.expected("'" + word + "'");
        }
    }

    private boolean accept(String word) {
        boolean isNext = token.is(word);
        if (isNext) {
            take();
        }
        return isNext;
    }

    private ProtoToken take() {
        ProtoToken taken = token;
        token = lexer.next();
        return taken;
    }
}
