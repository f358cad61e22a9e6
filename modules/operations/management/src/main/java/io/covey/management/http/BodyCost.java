package io.covey.management.http;

import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/**
 * Estimates the heap that a request needs until its response, from the shape of its JSON body and before any of it is
 * parsed into objects. A body of many small values needs hundreds of times its size.
 *
 * @param bytesMax the size limit of the body
 * @param lineBytes the cost of each line or rule within a string, such as a file to import; 0 if strings are payloads
 * @param itemBytes the cost of each further cell, list item or topic level within a string
 */
public record BodyCost(int bytesMax, int lineBytes, int itemBytes) {
    /** The copies of a body as bytes, as text, and as the strings of its values. */
    static final int COPIES = 7;

    /** The parsed object, the validated one with its defaults, its record, and its result. */
    private static final int OBJECT_BYTES = 800;

    private static final int VALUE_BYTES = 64;

    /** The YAML parser keeps its input as code points, for the positions in its errors. */
    private static final int YAML_CHAR_BYTES = 10;

    private static final String ITEM_SEPARATORS = ",:|/\t[{";
    private static final JsonFactory JSON = new JsonFactory();

    /** Returns the cost of the values, in addition to the {@link #COPIES}. Stops counting above {@code max}. */
    long ofValues(byte[] body, long max) {
        long bytes = 0;
        try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), body)) {
            for (JsonToken token = parser.nextToken(); token != null && bytes <= max; token = parser.nextToken()) {
                bytes += token == JsonToken.START_OBJECT ? OBJECT_BYTES : token.isStructEnd() ? 0 : VALUE_BYTES;
                if (token == JsonToken.VALUE_STRING && lineBytes > 0) {
                    bytes += ofText(parser.getStringCharacters(), parser.getStringOffset(), parser.getStringLength());
                }
            }
        } catch (JacksonException malformed) {
            return bytes; // the route's parser gets no further, and reports the position
        }
        return bytes;
    }

    private long ofText(char[] text, int from, int length) {
        long bytes = 0;
        boolean mayBeYaml = false;
        for (int i = from; i < from + length; i++) {
            boolean endsLine =
                    text[i] == ';' || text[i] == '\r' || (text[i] == '\n' && (i == from || text[i - 1] != '\r'));
            bytes += endsLine ? lineBytes : ITEM_SEPARATORS.indexOf(text[i]) >= 0 ? itemBytes : 0;
            mayBeYaml |= text[i] == ' ' && i > from && text[i - 1] == ':';
        }
        return bytes + (mayBeYaml ? (long) YAML_CHAR_BYTES * length : 0);
    }
}
