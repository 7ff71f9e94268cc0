package io.millrace.formats.capnproto.schema;

import io.millrace.formats.capnproto.schema.CapnDeclaration.Kind;
import io.millrace.formats.capnproto.schema.CapnDeclaration.Reference;
import java.util.ArrayList;
import java.util.List;

/** Parses one .capnp file. Ids, annotations and the bodies of interfaces are skipped. */
final class CapnParser {
    static final int MAX_DEPTH = 64;

    private final List<CapnToken> tokens;
    private int at;
    private int depth;

    private CapnParser(List<CapnToken> tokens) {
        this.tokens = tokens;
    }

    static CapnDeclaration parse(String path, String text) {
        CapnParser parser = new CapnParser(CapnToken.split(path, text));
        CapnDeclaration file = new CapnDeclaration(Kind.FILE, new CapnToken(path, path, 1, 1), null);
        while (!parser.isAt("")) {
            if (parser.isAt("@") || parser.isAt("$")) {
                parser.skipId();
                parser.endStatement();
            } else {
                parser.declaration(file);
            }
        }
        return file;
    }

    private void declaration(CapnDeclaration scope) {
        CapnToken keyword = next();
        switch (keyword.text()) {
            case "struct" -> struct(heading(scope, Kind.STRUCT));
            case "enum" -> enumeration(heading(scope, Kind.ENUM));
            case "const" -> typeAndValue(heading(scope, Kind.CONSTANT));
            case "using" -> alias(scope);
            case "interface" -> {
                heading(scope, Kind.OPAQUE);
                skipUntil("{");
                skipItem();
            }
            case "annotation" -> {
                skipUntil(";");
                expect(";");
            }
            default -> throw keyword.expected(
                    scope.kind == Kind.FILE ? "a declaration such as 'struct'" : "a field such as 'id @0 :UInt64;'");
        }
    }

    private CapnDeclaration heading(CapnDeclaration scope, Kind kind) {
        CapnDeclaration declared = scope.add(kind, name());
        skipId();
        if (accept("(")) {
            do {
                declared.add(Kind.OPAQUE, name());
            } while (accept(","));
            expect(")");
            skipId();
        }
        return declared;
    }

    private void alias(CapnDeclaration scope) {
        CapnToken name = null;
        if (peek(1).is("=")) {
            name = name();
            expect("=");
        }
        Reference target = reference();
        if (name == null && target.rest().isEmpty()) {
            throw peek(0).expected("'=' or '.'");
        }
        scope.add(Kind.ALIAS, name == null ? target.rest().getLast() : name).type = target;
        endStatement();
    }

    private void struct(CapnDeclaration struct) {
        body(struct, false);
        checkOrdinals(struct);
    }

    private void enumeration(CapnDeclaration values) {
        skipAnnotations();
        expect("{");
        while (!accept("}")) {
            values.add(Kind.FIELD, name()).ordinal = ordinal();
            endStatement();
        }
        checkOrdinals(values);
    }

    private static void checkOrdinals(CapnDeclaration owner) {
        int expected = 0;
        for (CapnDeclaration field : owner.fields()) {
            if (field.ordinal != expected) {
                throw field.name.error(field.ordinal < expected ? "@" + field.ordinal + " is used twice"
                        : "@" + expected + " is skipped");
            }
            expected++;
        }
    }

    private void body(CapnDeclaration owner, boolean isUnion) {
        skipAnnotations();
        CapnToken start = peek(0);
        expect("{");
        descend();
        int before = owner.members.size();
        boolean hasUnion = isUnion;
        while (!accept("}")) {
            if (peek(1).is("@") || peek(1).is(":")) {
                member(owner).isInUnion = isUnion;
            } else if (!accept("union")) {
                declaration(owner);
            } else if (hasUnion) {
                throw peek(0).error("A second union needs a name");
            } else {
                hasUnion = true;
                body(owner, true);
            }
        }
        depth--;
        if (isUnion ? owner.members.size() - before < 2 : owner.kind == Kind.GROUP && owner.members.isEmpty()) {
            throw start.error(isUnion ? "A union needs at least two members" : "A group needs a member");
        }
    }

    private CapnDeclaration member(CapnDeclaration owner) {
        CapnToken name = name();
        if (accept(":")) {
            if (!isAt("union") && !isAt("group")) {
                throw name.error("The field " + name.text() + " needs a number, such as @0");
            }
            CapnDeclaration group = owner.add(Kind.GROUP, name);
            body(group, next().is("union"));
            return group;
        }
        CapnDeclaration field = owner.add(Kind.FIELD, name);
        field.ordinal = ordinal();
        if (isAt("!") || peek(1).is("union")) {
            throw name.error("A union with a number of its own is not supported");
        }
        typeAndValue(field);
        return field;
    }

    private void typeAndValue(CapnDeclaration declared) {
        expect(":");
        declared.type = reference();
        if (accept("=")) {
            if (isAt(".") || peek(1).is(".") || isAt("import") && peek(2).is(".")) {
                declared.constant = reference();
            } else {
                int from = at;
                accept("-");
                do {
                    skipItem();
                } while (peek(0).text().startsWith("\""));
                declared.literal = List.copyOf(tokens.subList(from, at));
            }
        }
        endStatement();
    }

    private Reference reference() {
        descend();
        CapnToken start = accept("import") ? next() : isAt(".") ? peek(0) : name();
        List<CapnToken> rest = new ArrayList<>();
        List<Reference> arguments = new ArrayList<>();
        while (isAt(".") || isAt("(")) {
            if (next().is(".")) {
                rest.add(name());
            } else {
                do {
                    arguments.add(reference());
                } while (accept(","));
                expect(")");
            }
        }
        depth--;
        return new Reference(start, rest, arguments);
    }

    private int ordinal() {
        expect("@");
        if (!peek(0).text().matches("0|[1-9]\\d{0,3}")) {
            throw peek(0).expected("a number from 0 to 9999");
        }
        return Integer.parseInt(next().text());
    }

    private void skipId() {
        if (accept("@")) {
            CapnLiterals.natural(next());
        }
    }

    private void endStatement() {
        skipAnnotations();
        expect(";");
    }

    private void skipAnnotations() {
        while (accept("$")) {
            accept("import");
            accept(".");
            do {
                skipItem();
                if (isAt("(")) {
                    skipItem();
                }
            } while (accept("."));
        }
    }

    /** One token, or brackets with all that is in them. */
    private void skipItem() {
        int bracket = List.of("(", "[", "{").indexOf(next().text());
        if (bracket >= 0) {
            descend();
            skipUntil(")]}".substring(bracket, bracket + 1));
            next();
            depth--;
        }
    }

    private void skipUntil(String sign) {
        while (!isAt(sign)) {
            if (isAt("")) {
                throw peek(0).expected("'" + sign + "'");
            }
            skipItem();
        }
    }

    private void descend() {
        if (++depth > MAX_DEPTH) {
            throw peek(0).error("The schema is nested more than " + MAX_DEPTH + " deep");
        }
    }

    private CapnToken name() {
        if (!peek(0).isName()) {
            throw peek(0).expected("a name");
        }
        return next();
    }

    private void expect(String sign) {
        if (!accept(sign)) {
            throw peek(0).expected("'" + sign + "'");
        }
    }

    private boolean accept(String word) {
        boolean isNext = isAt(word);
        at += isNext ? 1 : 0;
        return isNext;
    }

    private boolean isAt(String word) {
        return peek(0).is(word);
    }

    private CapnToken next() {
        CapnToken token = peek(0);
        at = Math.min(at + 1, tokens.size() - 1);
        return token;
    }

    private CapnToken peek(int ahead) {
        return tokens.get(Math.min(at + ahead, tokens.size() - 1));
    }
}
