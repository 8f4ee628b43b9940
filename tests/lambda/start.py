"""Size and init time of built functions, side by side: `python3 tests/lambda/start.py BOOTSTRAP...`.

Init is the time from the start of the process to its first request for an event. One server on this machine stands for Lambda's
runtime interface and for an empty table, without TLS. The functions take turns, so that a busy machine slows them alike.
"""
import io
import queue
import statistics
import subprocess
import sys
import threading
import time
import zipfile
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

STARTS = 200
asked = queue.Queue()


class StandIn(BaseHTTPRequestHandler):
    def do_GET(self):
        asked.put(time.perf_counter())
        # No event: this returns when the function is killed.
        self.rfile.read(1)

    def do_POST(self):
        self.rfile.read(int(self.headers["content-length"]))
        self.wfile.write(b"HTTP/1.0 200 OK\r\ncontent-length: 2\r\n\r\n{}")


def init_ms(function, address):
    settings = {"AWS_LAMBDA_RUNTIME_API": address, "AWS_LAMBDA_FUNCTION_NAME": "f", "AWS_LAMBDA_FUNCTION_VERSION": "1",
                "AWS_LAMBDA_FUNCTION_MEMORY_SIZE": "512", "AWS_REGION": "us-east-1", "AWS_ACCESS_KEY_ID": "test",
                "AWS_SECRET_ACCESS_KEY": "test", "REGISTRAR_TABLE": "registrar", "REGISTRAR_ENDPOINT": "http://" + address}
    began = time.perf_counter()
    with subprocess.Popen([function], env=settings) as process:
        try:
            return (asked.get(timeout=30) - began) * 1000
        finally:
            process.kill()


def zipped_bytes(function):
    packed = io.BytesIO()
    with zipfile.ZipFile(packed, "w", zipfile.ZIP_DEFLATED) as archive:
        archive.write(function, "bootstrap")
    return packed.tell()


def main(functions):
    server = ThreadingHTTPServer(("127.0.0.1", 0), StandIn)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    rounds = [[init_ms(function, "127.0.0.1:%d" % server.server_port) for function in functions] for _ in range(STARTS)]
    figures = [(zipped_bytes(function), statistics.median(times)) for function, times in zip(functions, zip(*rounds))]
    for function, (size, init) in zip(functions, figures):
        print("%s: zip %d bytes (%.3f of the first), median init %.2f ms (%.3f)"
              % (function, size, size / figures[0][0], init, init / figures[0][1]))


if __name__ == "__main__":
    main(sys.argv[1:] or sys.exit(__doc__))
