"""The functions work behind models of API Gateway, a load balancer and a function URL."""


def test_gateways(script):
    script("front/run.py")
