package io.covey.benchmarks.sink;

import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/** The two fields that both sides of the sinks benchmark extract from a payload. */
record SensorValues(double temp, long rpm) {
    static final JsonFactory JSON = JsonFactory.builder().rootValueSeparator("").build();
    static final String PAYLOAD = "{\"temp\":71.25,\"rpm\":1480,\"pressure\":4.18,\"state\":\"running\",\"ok\":true}";

    static SensorValues parse(byte[] payload) {
        double temp = Double.NaN;
        long rpm = 0;
        try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), payload)) {
            parser.nextToken();
            while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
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
