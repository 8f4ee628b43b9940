"""Prints the body of one webhook request: `receiver.py HOST:PORT`."""
import sys
from http.server import BaseHTTPRequestHandler, HTTPServer


class Hook(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        print(self.rfile.read(int(self.headers["Content-Length"])).decode())
        self.send_response_only(204)
        self.end_headers()


host, port = sys.argv[1].split(":")
HTTPServer((host, int(port)), Hook).handle_request()
