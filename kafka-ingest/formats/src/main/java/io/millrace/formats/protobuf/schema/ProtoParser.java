package io.millrace.formats.protobuf.schema;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Parses one file. Services, extensions and options that do not change the bytes are skipped. Owned by one thread. */
final class ProtoParser {
    private static final int MAX_DEPTH = 100;
    private static final int MAX_NAME_CHARS = 2000;
    private static final int MAX_FIELD_NUMBER = (1 << 29) - 1;

    /** @param messages those at the top level */
    record Parsed(String packageName, List<String> imports, List<ProtoMessage> messages) {}

    private final ProtoLexer lexer;
    private final ProtoNames names;
    private ProtoToken token;
    private boolean isProto3;
    private int depth;

    private ProtoParser(String file, String text, ProtoNames names) {
        this.lexer = new ProtoLexer(file, text);
        this.names = names;
        this.token = lexer.next();
    }

    /** Adds the file's types to {@code names}. */
    static Parsed parse(String file, String text, ProtoNames names) {
        // The package also applies to the types above its line, so a first pass finds it.
        String scope = new ProtoParser(file, text, new ProtoNames()).file("").packageName();
        return new ProtoParser(file, text, names).file(scope);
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
                if (token.is("public") || token.is("weak")) {
                    take();
                }
                if (!token.isString()) {
                    throw token.expected("a file name in quotes");
                }
                imports.add(take().decoded());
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
        if (token.is("edition")) {
            throw token.error("Editions are not supported. Use proto2 or proto3");
        }
        if (accept("syntax")) {
            expect("=");
            isProto3 = token.text().equals("proto3");
            if (!isProto3 && !token.text().equals("proto2")) {
                throw token.expected("proto2 or proto3");
            }
            take();
            expect(";");
        }
    }

    /** Reads what may stand both in a file and in a message; false if something else is next. */
    private boolean declaration(String scope, List<ProtoMessage> messages) {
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
        if (!isProto3 && !hasLabel && entry == null && oneof.isEmpty()) {
            throw start.expected("optional, required or repeated (the file does not say syntax = \"proto3\")");
        }
        boolean isGroup = type.equals("group") && !isProto3;
        ProtoField field = new ProtoField(owner, start, type, isGroup ? name.toLowerCase(Locale.ROOT) : name, number);
        field.isRepeated = start.is("repeated") || entry != null;
        field.isRequired = start.is("required");
        field.hasPresence = hasLabel || !oneof.isEmpty();
        field.oneof = oneof;
        field.message = entry;
        Map<String, ProtoToken> options = options();
        ProtoToken packed = options.get("packed");
        field.isPacked = packed == null ? isProto3 : packed.is("true");
        field.defaultValue = options.get("default");
        if (isProto3 && field.defaultValue != null) {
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
        option(new HashMap<>());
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

    /** Keeps the value under the first token of the name, so custom options cannot be taken for built-in ones. */
    private void option(Map<String, ProtoToken> options) {
        String first = token.text();
        do {
            if (accept("(")) {
                dottedName();
                expect(")");
            } else {
                name();
            }
        } while (accept("."));
        expect("=");
        if (token.is("{")) {
            skipBlock();
        } else {
            options.put(first, signed());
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
