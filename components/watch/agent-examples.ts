import { namespacePath } from '../../lib/contract/api-paths.ts';

/** Programs that follow a namespace at an agent, with nothing but their standard library. `docs/guides/connect.md` has the same. */
export function agentExamplesOf(namespace: string): Readonly<Record<'Python' | 'Go' | 'Java' | 'curl', string>> {
  const url = `http://127.0.0.1:8500${namespacePath(namespace)}/resolved`;
  return {
    Python: `import json, sys, time
from urllib.request import Request, urlopen

url = "${url}?format=json&plain=true"
headers = {"Prefer": "wait=60"}
while True:
    try:
        with urlopen(Request(url, headers=headers), timeout=70) as response:
            print(json.load(response), flush=True)
            headers["If-None-Match"] = response.headers["ETag"]
    except Exception as error:
        if getattr(error, "code", None) != 304:
            print(error, getattr(error, "read", str)(), file=sys.stderr)
            time.sleep(1)`,
    Go: `package main

import (
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net/http"
	"time"
)

func main() {
	client := http.Client{Timeout: 70 * time.Second}
	request, _ := http.NewRequest("GET", "${url}?format=json&plain=true", nil)
	request.Header.Set("Prefer", "wait=60")
	for {
		var body []byte
		response, err := client.Do(request)
		if err == nil {
			body, err = io.ReadAll(response.Body)
			response.Body.Close()
		}
		var config map[string]any
		if err == nil && response.StatusCode == 200 && json.Unmarshal(body, &config) == nil {
			fmt.Println(config)
			request.Header.Set("If-None-Match", response.Header.Get("ETag"))
		} else if err != nil || response.StatusCode != 304 {
			log.Println(err, string(body))
			time.Sleep(time.Second)
		}
	}
}`,
    Java: `import java.io.*;
import java.net.URI;
import java.net.http.*;
import java.time.Duration;
import java.util.Properties;

public class App {
  public static void main(String[] args) throws InterruptedException {
    var client = HttpClient.newHttpClient();
    var request = HttpRequest.newBuilder(URI.create("${url}?format=properties"))
        .header("Prefer", "wait=60").timeout(Duration.ofSeconds(70));
    while (true) {
      try {
        var response = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() == 304) continue;
        if (response.statusCode() != 200) throw new IOException(response.body());
        var config = new Properties();
        config.load(new StringReader(response.body()));
        System.out.println(config);
        request.setHeader("If-None-Match", response.headers().firstValue("ETag").orElseThrow());
      } catch (IOException error) {
        System.err.println(error);
        Thread.sleep(1000);
      }
    }
  }
}`,
    curl: `curl -fsS '${url}?format=env'`,
  };
}
