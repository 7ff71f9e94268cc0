package io.millrace.database.table.index;

import io.millrace.values.column.StringInput;
import io.millrace.values.type.string.StringType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Bytes that a matching text must contain.
 *
 * @param bytes       one char for each byte
 * @param isOpenLeft  whether a token may begin before the piece
 * @param isOpenRight whether a token may go on after it
 */
record TextPiece(String bytes, boolean isOpenLeft, boolean isOpenRight) {

    /** The pieces of each value of the search, in order and at least one. Empty if the values are not usable as text. */
    static Optional<List<List<TextPiece>>> of(ValueSearch search) {
        boolean isWhole = search.match() == ValueSearch.Match.WHOLE;
        if (isWhole ? !StringType.isStringLike(search.type()) : search.type() != StringType.STRING) {
            return Optional.empty();
        }
        StringInput values = StringInput.of(search.values());
        List<List<TextPiece>> all = new ArrayList<>();
        for (int row = 0; row < search.values().rowCount(); row++) {
            if (!isWhole && values.string(row).indexOf('\uFFFD') >= 0) {
                return Optional.empty(); // functions decode their patterns, which changes invalid UTF-8
            }
            String text = values.latin1(row);
            all.add(switch (search.match()) {
                case WHOLE -> List.of(new TextPiece(text.substring(0, unpaddedLength(values, row)), false, false));
                case TOKEN -> List.of(new TextPiece(text, false, false));
                case PREFIX -> List.of(new TextPiece(text, false, true));
                case SUFFIX -> List.of(new TextPiece(text, true, false));
                case SUBSTRING -> List.of(new TextPiece(text, true, true));
                case LIKE -> betweenWildcards(text);
            });
        }
        return Optional.of(all);
    }

    /** Without the zero bytes at the end, which a comparison with a FixedString ignores. */
    static int unpaddedLength(StringInput values, int row) {
        int length = values.length(row);
        while (length > 0 && values.bytes()[values.start(row) + length - 1] == 0) {
            length--;
        }
        return length;
    }

    private static List<TextPiece> betweenWildcards(String pattern) {
        List<TextPiece> pieces = new ArrayList<>();
        StringBuilder piece = new StringBuilder();
        for (int i = 0; i < pattern.length(); i++) {
            char c = pattern.charAt(i);
            if (c == '%' || c == '_') {
                pieces.add(new TextPiece(piece.toString(), !pieces.isEmpty(), true));
                piece.setLength(0);
            } else {
                boolean isEscape = c == '\\' && i + 1 < pattern.length() && "%_\\".indexOf(pattern.charAt(i + 1)) >= 0;
                piece.append(isEscape ? pattern.charAt(++i) : c);
            }
        }
        pieces.add(new TextPiece(piece.toString(), !pieces.isEmpty(), false));
        return pieces;
    }
}
