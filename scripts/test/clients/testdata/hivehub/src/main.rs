//! Makes every call that HiveHub's SDK has for Nexus and for access keys, and checks what the SDK makes of the responses.
//! The argument is the id of a new user on the plan `free`. The SDK's variables name the hub.

use hivehub_internal_sdk::models::{
    AccessKeyPermission::{Admin, Delete, Read, Write},
    ConsumeCreditsRequest, GenerateAccessKeyRequest, NexusUpdateUsageRequest, QuotaCheckRequest, ServiceType,
};
use hivehub_internal_sdk::{HiveHubCloudClient, HiveHubCloudError};
use std::error::Error;

const NOBODY: &str = "00000000-0000-4000-8000-000000000000";

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), Box<dyn Error>> {
    let user = std::env::args().nth(1).ok_or("the id of a user is required")?;
    let hub = HiveHubCloudClient::from_env()?;
    usage(&hub, &user).await?;
    keys(&hub).await?;
    errors(&hub, &user).await
}

async fn usage(hub: &HiveHubCloudClient, user: &str) -> Result<(), Box<dyn Error>> {
    let (nexus, id) = (hub.nexus(), user.parse()?);
    let before = nexus.get_user_database(&id).await?;
    assert_eq!((before.quota.max_nodes, before.quota.current_nodes), (10_000, 0));

    let report = NexusUpdateUsageRequest { nodes_created: 10, relationships_created: 25, storage_bytes: 3 << 20, credits_used: 0 };
    nexus.update_usage(&id, &report).await?;
    nexus.update_usage(&id, &report).await?;
    let spending = ConsumeCreditsRequest { amount: 7, operation: "classification".into(), description: None };
    let spent = nexus.consume_credits(&id, &spending).await?;
    assert!(spent.success && spent.can_continue);

    let after = nexus.get_user_database(&id).await?;
    assert_eq!((after.quota.current_nodes, after.quota.current_relationships, after.quota.storage_used_mb), (20, 50, 6));
    assert_eq!((after.credits.used, after.credits.available), (7, spent.credits_remaining));

    let question = QuotaCheckRequest { project_id: user.into(), operation: "create_node".into(), estimated_size: Some(1024) };
    let answer = nexus.check_quota(&question).await?;
    assert_eq!((answer.allowed, answer.remaining), (true, Some(9_980)));
    Ok(())
}

async fn keys(hub: &HiveHubCloudClient) -> Result<(), Box<dyn Error>> {
    let keys = hub.access_keys();
    let lasting = keys.generate_nexus_key("app", vec![Read, Write, Delete, Admin]).await?;
    let order = GenerateAccessKeyRequest {
        service: ServiceType::Nexus,
        name: "report".into(),
        permissions: vec![Read],
        expires_at: Some("2100-01-02T03:04:05Z".parse()?),
    };
    let ending = keys.generate(&order).await?;
    assert_eq!(ending.expires_at, order.expires_at);
    let foreign = keys.generate_synap_key("other", vec![Read]).await?;

    assert!(keys.revoke(&lasting.access_key_id).await?.success);
    assert!(!keys.get(&lasting.access_key_id).await?.active);
    let listed = keys.list(Some(ServiceType::Nexus)).await?.keys;
    assert!(listed.iter().any(|key| key.id == ending.access_key_id && key.active && key.permissions == [Read]));
    assert!(listed.iter().all(|key| key.id != foreign.access_key_id));
    assert!(keys.list(None).await?.keys.iter().any(|key| key.id == foreign.access_key_id));
    Ok(())
}

async fn errors(hub: &HiveHubCloudClient, user: &str) -> Result<(), Box<dyn Error>> {
    let unknown = hub.nexus().get_user_database(&NOBODY.parse()?).await;
    assert!(matches!(unknown, Err(HiveHubCloudError::NotFound(text)) if text == "unknown user"));
    let too_much = ConsumeCreditsRequest { amount: 1 << 40, operation: "classification".into(), description: None };
    let refused = hub.nexus().consume_credits(&user.parse()?, &too_much).await;
    assert!(matches!(refused, Err(HiveHubCloudError::QuotaExceeded(_))));
    let stranger = HiveHubCloudClient::new("another-key".into(), std::env::var("HIVEHUB_CLOUD_BASE_URL")?)?;
    assert!(matches!(stranger.access_keys().list(None).await, Err(HiveHubCloudError::Authentication(_))));
    Ok(())
}
