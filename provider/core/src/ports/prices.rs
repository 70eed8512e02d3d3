//! AWS's list prices.

use async_trait::async_trait;

use super::{CallResult, unsupported};

/// Something that AWS charges for.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum Product {
    /// An On-Demand Instance with Linux, by its type. The price is for an hour.
    Instance(String),
    /// One GiB of a volume, by the volume's type. The price is for a month.
    Storage(String),
    /// One provisioned IOPS, by volume type and tier (starting at 1). The price is for a month.
    Iops(String, u8),
    /// An interface endpoint in one zone. The price is for an hour.
    Endpoint,
    /// A public IPv4 address in use. The price is for an hour.
    Address,
    /// One GB that a NAT gateway processes.
    NatData,
    /// A custom CloudWatch metric, in the first price tier. The price is for a month.
    Metric,
    /// A metric in a CloudWatch alarm of standard resolution. The price is for a month.
    AlarmMetric,
}

/// The price of one unit of a product.
#[derive(Debug, Clone, PartialEq, serde::Serialize)]
pub struct Price {
    /// Not negative.
    pub amount: f64,
    /// An ISO 4217 code, such as `USD`.
    pub currency: String,
}

/// Returns the text that precedes an amount in this currency.
#[must_use]
pub fn currency_prefix(currency: &str) -> String {
    if currency == "USD" { "$".to_owned() } else { format!("{currency} ") }
}

/// AWS's Price List API.
#[async_trait]
pub trait Prices: Send + Sync {
    /// Returns the price in the configured region; `None` unless the list has exactly one. Has a short timeout,
    /// because a preview waits for it.
    async fn price(&self, product: &Product) -> CallResult<Option<Price>>;
}

/// An implementation without a price list: every request fails.
#[derive(Debug, Clone, Copy)]
pub struct NoPrices;

#[async_trait]
impl Prices for NoPrices {
    async fn price(&self, _product: &Product) -> CallResult<Option<Price>> {
        unsupported("pricing:GetProducts")
    }
}
