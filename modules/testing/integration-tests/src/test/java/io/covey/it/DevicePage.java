package io.covey.it;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;

/** A device in a browser: a page with the bundle of MQTT.js that is meant for browsers. */
final class DevicePage implements Device {
    private final HttpServer server;
    private final Device browser;

    private DevicePage(Surroundings around) throws IOException, InterruptedException {
        Path bundle = ExternalTools.mqttJs().resolve("node_modules/mqtt/dist/mqtt.min.js");
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        serve("/", "text/html", Files.readAllBytes(ScriptDevice.resource("mqttjs-device.html")));
        serve("/mqtt.js", "text/javascript", Files.readAllBytes(bundle));
        serve("/device.js", "text/javascript", Files.readAllBytes(ScriptDevice.resource("mqttjs-device.js")));
        serve("/picture", "application/octet-stream", around.picture());
        server.start();
        String broker = "ws://" + around.host() + ":" + around.port();
        browser = ScriptDevice.browse(
                "http://localhost:" + server.getAddress().getPort() + "/?name=" + around.name() + "&broker=" + broker);
    }

    static DevicePage open(Surroundings around) throws IOException, InterruptedException {
        ExternalTools.require("chromium");
        return new DevicePage(around);
    }

    private void serve(String path, String type, byte[] content) {
        server.createContext(path, exchange -> answer(exchange, type, content));
    }

    private static void answer(HttpExchange exchange, String type, byte[] content) throws IOException {
        exchange.getResponseHeaders().set("Content-Type", type);
        exchange.sendResponseHeaders(200, content.length);
        exchange.getResponseBody().write(content);
        exchange.close();
    }

    @Override
    public void close() {
        browser.close();
        server.stop(0);
    }
}
