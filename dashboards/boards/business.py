"""The shop: orders and their states, revenue, users."""

from __future__ import annotations

from dashboards import logsql, units
from dashboards.boards import names
from dashboards.model import Board, Query, Row
from dashboards.panels import at_least, at_most, lines, logs, series, stacked, stat
from dashboards.promql import answers, rate
from dashboards.variables import ORDER

ORDERED = 'increase(orders_total{state="created"}[$__range])'
LOGINS = '{service="users"} | json route="route", status="status" | route="/users/login"'
LOGINS_LOGSQL = '{_NAMESPACE="users"} "/users/login" | unpack_json | filter route:="/users/login"'


def share(state: str) -> str:
    """Orders that came into this state, by orders that were placed, in the selected time range."""
    return f'(sum(increase(orders_total{{state="{state}"}}[$__range])) or vector(0)) / sum({ORDERED})'


def handled(service: str, types: str = ".+") -> str:
    """Events per minute that a service has handled."""
    done = f'events_consumed_total{{service="{service}",type=~"{types}",outcome="done"}}'
    return f"sum by (type) ({rate(done)}) * 60"


def requests(labels: str) -> str:
    """Requests per minute that instances have answered."""
    return f"sum({rate(answers(labels))}) * 60"


TODAY = Row(
    "In the selected time range",
    (
        stat(
            "Orders",
            "Placed and acknowledged.",
            units.COUNT,
            Query(f"sum({ORDERED})"),
            links=(names.TO_SERVICES,),
        ),
        stat(
            "Paid",
            "Sum of the orders that were paid.",
            units.ROUBLES,
            Query("sum(increase(orders_revenue_cents_total[$__range])) / 100"),
        ),
        stat(
            "Mean order",
            "Sum by number of paid orders.",
            units.ROUBLES,
            Query(
                "sum(increase(orders_revenue_cents_total[$__range])) / 100"
                ' / sum(increase(orders_total{state="paid"}[$__range]))'
            ),
        ),
        stat(
            "Shipped",
            "Share of the placed orders. Below 100 % while some are being processed.",
            units.SHARE,
            Query(share("shipped")),
            steps=at_least(0.5, 0.9),
            links=(names.TO_RABBITMQ,),
        ),
        stat(
            "Rejected",
            "Share of the placed orders: sold out, or the payment was refused.",
            units.SHARE,
            Query(share("rejected")),
            steps=at_most(0.1, 0.3),
        ),
        stat(
            "Cancelled",
            "Share of the placed orders that buyers cancelled.",
            units.SHARE,
            Query(share("cancelled")),
        ),
    ),
)

ORDERS = Row(
    "Orders",
    (
        series(
            "Orders per minute",
            "Number of orders that reached each state.",
            units.PER_MINUTE,
            Query("sum by (state) (rate(orders_total[$__rate_interval])) * 60", "{{state}}"),
            width=12,
        ),
        series(
            "Revenue per minute",
            "Of orders that were paid.",
            units.ROUBLES,
            Query("sum(rate(orders_revenue_cents_total[$__rate_interval])) * 60 / 100", "paid"),
            width=12,
        ),
        series(
            "From order to each step",
            "Age of the events when order-processing receives them.",
            units.SECONDS,
            Query('max by (type) (event_lag_seconds{service="order-processing"})', "{{type}}"),
            width=12,
            links=(names.TO_RABBITMQ,),
        ),
        stacked(
            "Steps done",
            "Order events that order-processing has processed.",
            units.PER_MINUTE,
            Query(
                handled("order-processing"),
                "{{type}}",
            ),
            width=12,
            links=(names.TO_RABBITMQ,),
        ),
    ),
)

PEOPLE = Row(
    "People",
    (
        series(
            "Registrations and logins",
            "As audit has recorded them; one event can contain several failed logins.",
            units.PER_MINUTE,
            Query(
                handled("audit-events", "user[.].+"),
                "{{type}}",
            ),
        ),
        series(
            "From page view to order",
            "Catalogue pages from the service (without cached ones), changed carts, checkouts.",
            units.PER_MINUTE,
            Query(
                requests('service="products",method="GET"'),
                "catalogue",
            ),
            Query(
                requests('service="orders",route=~"/cart.*",method!="GET"'),
                "cart",
            ),
            Query(
                requests('service="orders",route="/orders/checkout"'),
                "checkout",
            ),
            links=(names.TO_SERVICES,),
        ),
        series(
            "Messages to buyers",
            "Events for which notifications has sent mails.",
            units.PER_MINUTE,
            Query(
                handled("notifications"),
                "{{type}}",
            ),
            links=(names.TO_RABBITMQ,),
        ),
    ),
)

LOGS = Row(
    "From the logs",
    (
        series(
            "Logins",
            "Responses of the service users to logins, by status: 200 succeeded, 401 rejected, 429 too many attempts. "
            "The audit log has the accounts.",
            units.PER_SECOND,
            lines(
                f"sum by (status) (rate({LOGINS} [$__auto]))",
                f"{LOGINS_LOGSQL} | stats by (status) rate()",
                "{{status}}",
            ),
            width=24,
            empty="there are no logins",
            filled=True,
        ),
        logs(
            "All lines of the order",
            "From the services and workers that processed it; enter the order id above.",
            "{site=~`.+`} | order_id=`$order_id` | order_id != ``",
            logsql.with_field("order_id"),
            empty="no order is selected",
        ),
    ),
)

BOARD = Board(
    names.BUSINESS,
    "Shop",
    "Orders, revenue and users. The last seconds of a process that died are missing: "
    "the databases have the exact numbers.",
    (TODAY, ORDERS, PEOPLE, LOGS),
    (ORDER,),
    span="now-24h",
)
