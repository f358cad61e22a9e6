package io.covey.benchmarks.sink;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;

/** The two fields that both sides of the sinks benchmark extract from a payload. */
record SensorValues(double temp, long rpm) {
    static final JsonFactory JSON = new JsonFactory();
    static final String PAYLOAD = "{\"temp\":71.25,\"rpm\":1480,\"pressure\":4.18,\"state\":\"running\",\"ok\":true}";

    static SensorValues parse(byte[] payload) throws IOException {
        double temp = Double.NaN;
        long rpm = 0;
        try (JsonParser parser = JSON.createParser(payload)) {
            parser.nextToken();
            while (parser.nextToken() == JsonToken.FIELD_NAME) {
                String name = parser.currentName();
                parser.nextToken();
                switch (name) {
                    case "temp" -> temp = parser.getDoubleValue();
                    case "rpm" -> rpm = parser.getLongValue();
                    default -> parser.skipChildren();
                }
            }
        }
        return new SensorValues(temp, rpm);
    }
}
