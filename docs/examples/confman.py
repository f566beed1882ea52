import json, os, re, ssl, threading, time, uuid
from http.client import HTTPException
from urllib.error import HTTPError
from urllib.parse import quote
from urllib.request import Request, urlopen

class ConfmanError(Exception):
    def __init__(self, problem):
        super().__init__(problem)
        self.code = problem.get("code", "")

class Confman:
    def __init__(self):
        self.urls = re.findall(r"[^,\s]+", os.environ["CONFMAN_ENDPOINT"])
        self.tls = ssl.create_default_context(cafile=os.environ.get("CONFMAN_CA"))
        self.node, self.seen, self.lock = 0, {}, threading.Lock()

    def put(self, namespace, key, value):
        self.request("PUT", f"{quote(namespace, '')}/config/{quote(key, '')}", {"value": value})
        return self.merge()

    def read(self, namespace, token=""):
        return self.request("GET", f"{quote(namespace, '')}/resolved?format=json&plain=true", None, token)

    def merge(self, token="", refused=None):
        with self.lock:
            self.seen = {log: last for log, last in self.seen.items() if last[1] != refused}
            for element, log, index in re.findall(r"(([^,]*?)\d+:(\d+))", token):
                self.seen[log] = max(self.seen.get(log, (0, "")), (int(index), element))
            return ",".join(element for _, element in self.seen.values()) or "0:0"

    def request(self, method, path, body=None, token=""):
        headers = {"Authorization": "Bearer " + os.environ["CONFMAN_KEY"], "Content-Type": "application/json",
                   "Idempotency-Key": str(uuid.uuid4()), "X-Confman-Max-Wait": "2s",
                   "X-Confman-Min-Version": f"{self.merge()},{token or '0:0'}"}
        data = None if body is None else json.dumps(body).encode()
        node, deadline = self.node, time.monotonic() + 30
        while time.monotonic() < deadline:
            url = f"{self.urls[node % len(self.urls)].rstrip('/')}/api/v1/namespaces/{path}"
            try:
                try:
                    response = urlopen(Request(url, data, headers, method=method), timeout=5, context=self.tls)
                except HTTPError as error:
                    response = error
                with response:
                    answer = json.load(response)
                ok = response.status < 300
                self.merge(response.headers.get("X-Confman-Token", ""), None if ok else answer.get("version"))
                self.node = node + (";stale" in response.headers.get("X-Confman-Replica", ""))
                if ok:
                    return answer
                failure = ConfmanError(answer)
                if not answer.get("retryable", True):
                    break
            except (OSError, HTTPException, json.JSONDecodeError) as error:
                failure = error
            node += 1
            time.sleep(0.2)
        raise failure
