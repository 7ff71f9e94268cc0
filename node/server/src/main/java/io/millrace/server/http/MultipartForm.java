package io.millrace.server.http;

import static io.millrace.api.http.FormLimit.MAX_BYTES;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.multipart.Attribute;
import io.netty.handler.codec.http.multipart.DefaultHttpDataFactory;
import io.netty.handler.codec.http.multipart.HttpData;
import io.netty.handler.codec.http.multipart.HttpPostMultipartRequestDecoder;
import io.netty.handler.codec.http.multipart.HttpPostRequestDecoder.ErrorDataDecoderException;
import io.netty.handler.codec.http.multipart.InterfaceHttpData;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** A statement sent as a form: fields {@code query}, {@code param_x} and settings, as in a URL, and files. */
public final class MultipartForm {
    record Content(List<UrlEncoding.Pair> fields, List<UrlEncoding.Pair> files) {}

    private MultipartForm() {}

    static boolean isForm(String contentType) {
        return contentType.toLowerCase(Locale.ROOT).startsWith("multipart/form-data");
    }

    /** @throws UserException INCORRECT_DATA (117) for a broken form */
    static Content read(InputStream body, String contentType) throws IOException {
        byte[] bytes;
        try (body) {
            bytes = body.readNBytes(MAX_BYTES + 1);
        }
        if (bytes.length > MAX_BYTES) {
            throw new UserException(ErrorCode.INCORRECT_DATA,
                    "The form has more than " + MAX_BYTES
                            + " bytes; send a long statement as the body, and many rows to a temporary table");
        }
        DefaultFullHttpRequest request = new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.POST, "/",
                Unpooled.wrappedBuffer(bytes));
        request.headers().set(HttpHeaderNames.CONTENT_TYPE, contentType);
        try {
            HttpPostMultipartRequestDecoder decoder = new HttpPostMultipartRequestDecoder(
                    new DefaultHttpDataFactory(false), request);
            try {
                Content content = new Content(new ArrayList<>(), new ArrayList<>());
                for (InterfaceHttpData part : decoder.getBodyHttpDatas()) {
                    List<UrlEncoding.Pair> kind = part instanceof Attribute ? content.fields() : content.files();
                    kind.add(new UrlEncoding.Pair(part.getName(), ((HttpData) part).get()));
                }
                return content;
            } finally {
                decoder.destroy();
            }
        } catch (ErrorDataDecoderException e) {
            throw new UserException(ErrorCode.INCORRECT_DATA, "The request's form cannot be read: " + e.getMessage(),
                    e);
        }
    }
}
