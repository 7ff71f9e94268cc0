package io.millrace.sql.parser;

import io.millrace.sql.grammar.SqlLexer;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.RoleSet;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.antlr.v4.runtime.Token;
import org.jspecify.annotations.Nullable;

/** A place in the tokens of a statement about access, and the pieces that all of them have. Owned by one parse. */
final class AccessCursor {
    private final Tokens all;
    private final Map<String, String> parameters;
    /** What was looked for at this place in vain. */
    private final Set<String> expected = new LinkedHashSet<>();
    private int at;

    AccessCursor(Tokens all, Map<String, String> parameters) {
        this.all = all;
        this.parameters = parameters;
    }

    /** The end of the text, if there are fewer tokens. */
    Token peek(int ahead) {
        return all.tokens().get(Math.min(at + ahead, all.tokens().size() - 1));
    }

    String next() {
        String text = peek(0).getText();
        skip(1);
        return text;
    }

    private void skip(int count) {
        at += count;
        expected.clear();
    }

    /** The tokens from here on. */
    Tokens rest() {
        return new Tokens(all.text(), all.tokens().subList(at, all.tokens().size()), -1);
    }

    /** @param phrase words and signs, with a space between them */
    boolean sees(int ahead, String phrase) {
        int place = ahead;
        for (String word : phrase.split(" ", -1)) {
            if (!peek(place++).getText().equalsIgnoreCase(word)) {
                return false;
            }
        }
        return true;
    }

    boolean seesAny(int ahead, String... phrases) {
        return List.of(phrases).stream().anyMatch(phrase -> sees(ahead, phrase));
    }

    /** Passes the first of the phrases that comes next. */
    boolean take(String... phrases) {
        for (String phrase : phrases) {
            if (sees(0, phrase)) {
                skip(phrase.split(" ", -1).length);
                return true;
            }
        }
        expected.add(phrases[0]);
        return false;
    }

    void expect(String... phrases) {
        if (!take(phrases)) {
            throw failure();
        }
    }

    UserException failure(String... alsoExpected) {
        expected.addAll(List.of(alsoExpected));
        return SyntaxErrors.of(all, peek(0), List.copyOf(expected));
    }

    /** Whether only FORMAT and SETTINGS of the query are left. */
    boolean seesEnd(int ahead) {
        return peek(ahead).getType() == Token.EOF || (sees(ahead, "FORMAT") && isWord(ahead + 1))
                || (sees(ahead, "SETTINGS") && sees(ahead + 2, "="));
    }

    boolean isWord(int ahead) {
        Token token = peek(ahead);
        char first = token.getText().charAt(0);
        return token.getType() == SqlLexer.IDENTIFIER
                || (Character.isLetter(first) && token.getType() != SqlLexer.HEX_STRING && !Tokens.isNoToken(token));
    }

    boolean isString(int ahead) {
        return peek(ahead).getType() == SqlLexer.STRING || (sees(ahead, "{") && sees(ahead + 3, "String"));
    }

    boolean isName(int ahead) {
        int type = peek(ahead).getType();
        return isWord(ahead) || type == SqlLexer.BACKQUOTED || type == SqlLexer.DOUBLE_QUOTED
                || type == SqlLexer.STRING || sees(ahead, "{");
    }

    /** Any word, in any quotes, or a parameter. */
    String name() {
        if (!isName(0) || sees(0, "''")) {
            throw failure("identifier");
        }
        String name = isString(0) ? string()
                : sees(0, "{") ? parameter("Identifier") : LiteralReader.identifier(next());
        if (name.isEmpty()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "A name cannot be empty");
        }
        return name;
    }

    /** With its dots, as a column of a Nested or a setting may have. */
    String dottedName() {
        StringBuilder name = new StringBuilder(name());
        while (take(".")) {
            name.append('.').append(name());
        }
        return name.toString();
    }

    /** {@code name@host} is one name. Any host is no part of it. */
    String userName() {
        String name = name();
        if (!sees(0, "@")) {
            return name;
        }
        skip(1);
        String host = name();
        return host.equals("%") ? name : name + "@" + host;
    }

    String string() {
        if (sees(0, "{")) {
            return LiteralReader.unescaped(parameter("String"));
        }
        if (!isString(0)) {
            throw failure("string literal");
        }
        return LiteralReader.text(next());
    }

    private String parameter(String type) {
        expect("{");
        if (!isWord(0)) {
            throw failure("identifier");
        }
        String name = next();
        expect(":");
        expect(type);
        expect("}");
        String value = parameters.get(name);
        if (value == null) {
            throw new UserException(ErrorCode.UNKNOWN_QUERY_PARAMETER, "Substitution `" + name + "` is not set");
        }
        return value;
    }

    Literal literal() {
        if (isString(0)) {
            return new Literal.StringLiteral(string());
        }
        if (seesAny(0, "TRUE", "FALSE")) {
            return new Literal.BooleanLiteral(next().equalsIgnoreCase("TRUE"));
        }
        boolean isNegative = seesAny(0, "-", "+") && next().equals("-");
        if (peek(0).getType() != SqlLexer.NUMBER) {
            throw failure("number", "string literal");
        }
        return LiteralReader.number(next(), isNegative);
    }

    /** As much as is one expression, by the grammar. */
    Expression expression() {
        Tokens rest = rest();
        var tree = SqlParser.parse(rest, parser -> parser.expression());
        skip(rest.tokens().indexOf(tree.getStop()) + 1);
        return new TreeReader(parameters).expressions().read(tree);
    }

    <T> List<T> list(Supplier<T> item) {
        List<T> items = new ArrayList<>();
        do {
            items.add(item.get());
        } while (take(","));
        return items;
    }

    /**
     * Users and roles.
     *
     * @param all the words for all of them; none if they cannot be meant here
     */
    RoleSet members(String... all) {
        boolean isAll = all.length > 0 && take(all);
        if (isAll ? !take("EXCEPT") : take("NONE")) {
            return isAll ? RoleSet.ALL : RoleSet.NONE;
        }
        Set<String> names = new LinkedHashSet<>();
        boolean hasCurrentUser = false;
        do {
            if (take("CURRENT_USER ( )", "currentUser ( )", "CURRENT_USER")) {
                hasCurrentUser = true;
            } else if (sees(0, "ALL")) {
                throw failure("identifier");
            } else {
                names.add(userName());
            }
        } while (take(","));
        return new RoleSet(isAll, List.copyOf(names), hasCurrentUser);
    }

    /** As {@link #members}, where a user has no meaning. */
    RoleSet roles(String... all) {
        RoleSet roles = members(all);
        if (roles.hasCurrentUser()) {
            throw SyntaxErrors.because("CURRENT_USER is not a role");
        }
        return roles;
    }

    /** ON CLUSTER may stand at many places, but only once: gives the name that stands here, or else the earlier one. */
    @Nullable
    String cluster(@Nullable String earlier) {
        if (!take("ON CLUSTER")) {
            return earlier;
        }
        SyntaxErrors.refuseSecond(earlier, "ON CLUSTER");
        return name();
    }
}
